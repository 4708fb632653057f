import ts from 'typescript';
import { findStyleGaps } from './styles.ts';
import { features, findLacking } from './support.ts';

/**
 * The compiler is asked only about these names, because that takes most of the time. The members of a missing interface are left out:
 * the constructor or the property that leads to it is found.
 */
const suspects = new Set(
  [...features.keys()]
    .filter((id) => !id.startsWith('css.') && findLacking(id).length > findLacking(id.replace(/\.[^.]*$/, '')).length)
    .map((id) => id.replaceAll(/^.*\.|_static$/g, '')),
);

/** The name of the interface, the class or the namespace that declares something. A global has none. */
function ownerOf({ parent }: ts.Declaration) {
  if (ts.isInterfaceDeclaration(parent)) return parent.name.text;
  const owner = ts.findAncestor(parent, (node) => ts.isVariableDeclaration(node) || ts.isModuleDeclaration(node));
  return owner?.name.getText();
}

/** MDN lists the members of a mixin under each interface that has it, so the type of the object and its bases are candidates, too. */
function namesOfType(type: ts.Type): string[] {
  const others = type.isUnionOrIntersection() ? type.types : (type.getBaseTypes() ?? []);
  return [type.getSymbol()?.name ?? '', ...others.flatMap(namesOfType)];
}

/** MDN's id of the built-in thing that a name refers to. */
function featureOf(node: ts.Identifier, program: ts.Program) {
  const checker = program.getTypeChecker();
  const { parent, text } = node;
  const isMember = ts.isPropertyAccessExpression(parent) && parent.name === node;
  const isBound = ts.isBindingElement(parent) && (parent.propertyName ?? parent.name) === node;
  const object = isMember ? parent.expression : isBound ? parent.parent : undefined;
  const type = object && checker.getTypeAtLocation(object).getNonNullableType();
  const symbol = isBound ? type?.getProperty(text) : checker.getSymbolAtLocation(node);
  const declaration = symbol?.declarations?.find((one) => program.isSourceFileDefaultLibrary(one.getSourceFile()));
  if (declaration === undefined) return undefined;
  const owners = [ownerOf(declaration) ?? 'Window', ...(type ? namesOfType(type) : [])];
  const members = owners.map(
    (owner) => `${owner.replaceAll(/^Readonly|Constructor$|(?<=Iterator)Object$/g, '')}.${text}`,
  );
  const statics = ts.isInterfaceDeclaration(declaration.parent) ? [] : members.map((member) => `${member}_static`);
  return [...statics, ...members, text]
    .flatMap((path) => [`api.${path}`, `javascript.builtins.${path}`])
    .find((id) => features.has(id));
}

const isStyleObject = (node: ts.Node) =>
  (ts.isJsxAttribute(node) && node.name.getText() === 'style') ||
  (ts.isCallExpression(node) && node.expression.getText() === 'EditorView.theme');

/**
 * CSS that the build does not lower: a text in a constant whose name ends in "style", as in exported reports, or a property of a style
 * object.
 */
function styleIn(node: ts.Node) {
  if (!ts.isStringLiteralLike(node) && !ts.isTemplateExpression(node)) return undefined;
  const { parent } = node;
  const parts = ts.isTemplateExpression(node)
    ? [node.head, ...node.templateSpans.map(({ literal }) => literal)]
    : [node];
  const css = parts.map(({ text }) => text).join('');
  if (ts.isVariableDeclaration(parent) && /style$/i.test(parent.name.getText())) return css;
  if (!ts.isPropertyAssignment(parent) || !ts.findAncestor(parent, isStyleObject)) return undefined;
  return `${parent.name.getText().replaceAll(/[A-Z]/g, '-$&').toLowerCase()}: ${css}`;
}

interface Gap {
  readonly path: string;
  readonly line: number;
  readonly id: string;
}

/** Finds the features that a supported browser lacks in these TypeScript files, and in all of our files that they import. */
export function findSourceGaps(paths: readonly string[]): Gap[] {
  const program = ts.createProgram(paths, {
    lib: ['lib.esnext.d.ts', 'lib.dom.d.ts'],
    types: [],
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    jsx: ts.JsxEmit.ReactJSX,
  });
  // This gives each node its parent.
  program.getTypeChecker();
  const gaps: Gap[] = [];
  for (const file of program.getSourceFiles().filter(({ isDeclarationFile }) => !isDeclarationFile)) {
    const visit = (node: ts.Node) => {
      if (ts.isPartOfTypeNode(node)) return;
      const style = styleIn(node);
      const ids = style === undefined ? [] : findStyleGaps(style);
      const used = ts.isIdentifier(node) && suspects.has(node.text) ? featureOf(node, program) : undefined;
      if (used !== undefined && findLacking(used).length > 0) ids.push(used);
      for (const id of ids) {
        gaps.push({ path: file.fileName, line: file.getLineAndCharacterOfPosition(node.getStart()).line + 1, id });
      }
      ts.forEachChild(node, visit);
    };
    visit(file);
  }
  return gaps;
}
