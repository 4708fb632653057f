import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { format, resolveConfig } from 'prettier';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { libraryModules } from '../../scripts/build/library-modules.ts';

// Generates the reference of the library from the comments of its files. `npm run docs` updates the pages.

const pathOf = (name: string): string => fileURLToPath(new URL(`../../${name}`, import.meta.url));
const [store, client, methods, error] = [
  exportsOf(libraryModules.store),
  exportsOf(libraryModules.client),
  exportsOf(libraryModules.methods),
  exportsOf(libraryModules.error),
];

/** The class comes first, because a reader looks for it first. */
function exportsOf(name: string): readonly ts.Statement[] {
  const source = ts.createSourceFile(name, readFileSync(pathOf(name), 'utf8'), ts.ScriptTarget.Latest, true);
  return source.statements
    .filter(
      (statement) =>
        hasModifier(statement, ts.SyntaxKind.ExportKeyword) && !commentOf(statement).startsWith('@internal'),
    )
    .sort((one, other) => Number(ts.isClassDeclaration(other)) - Number(ts.isClassDeclaration(one)));
}

it.each([
  ['raft-store', [...store.slice(0, 1), ...methods, ...store.slice(1), ...error]],
  ['raft-client', client],
])('docs/library/%s.md describes every export and public member', async (page, exported) => {
  const path = pathOf(`docs/library/${page}.md`);
  const sections = exported.map(describeExport);
  const written = readFileSync(path, 'utf8').replace(
    /(<!-- generated: raft-\w+ -->\n).*(<!-- end -->)/s,
    (_, start: string, end: string) => `${start}\n${sections.join('\n\n')}\n\n${end}`,
  );
  await expect(await format(written, { ...(await resolveConfig(path)), parser: 'markdown' })).toMatchFileSnapshot(path);
});

function describeExport(statement: ts.Statement): string {
  const section = (name: ts.Node | undefined, body: string): string =>
    `## ${hasModifier(statement, ts.SyntaxKind.AbstractKeyword) ? 'Reads and writes' : (name?.getText() ?? '')}\n\n${commentOf(statement)}\n\n${body}`;
  if (ts.isClassDeclaration(statement)) {
    return section(statement.name, statement.members.filter(isPublic).map(describeMember).join('\n\n'));
  }
  if (ts.isInterfaceDeclaration(statement)) {
    return section(statement.name, table(['Name', 'Type', 'Meaning'], listFields(statement.members)));
  }
  if (ts.isTypeAliasDeclaration(statement) && ts.isUnionTypeNode(statement.type)) {
    // The comment of a value stands before its bar.
    const parts = statement.type.getChildren()[0]?.getChildren() ?? [];
    const rows = statement.type.types.map((value) => [
      code(value.getText()),
      commentOf(parts[parts.indexOf(value) - 1] ?? value),
    ]);
    return section(statement.name, table(['Value', 'Meaning'], rows));
  }
  throw new Error(`The page cannot show this export: ${statement.getText()}`);
}

function hasModifier(node: ts.Node, kind: ts.SyntaxKind): boolean {
  return ts.canHaveModifiers(node) && ts.getModifiers(node)?.some((modifier) => modifier.kind === kind) === true;
}

function isPublic(member: ts.ClassElement): boolean {
  return (
    !(member.name && ts.isPrivateIdentifier(member.name)) &&
    !hasModifier(member, ts.SyntaxKind.PrivateKeyword) &&
    !hasModifier(member, ts.SyntaxKind.ProtectedKeyword)
  );
}

function describeMember(member: ts.ClassElement): string {
  const body = ts.isFunctionLike(member) && 'body' in member ? member.body : undefined;
  const signature = member
    .getSourceFile()
    .text.slice(member.getStart(), body?.getStart() ?? member.getEnd())
    .replace(/^(static )?(async |override )?/, '$1')
    .replace(/^get (\w+)\(\)/, 'readonly $1')
    .replaceAll('\n  ', '\n')
    .replace(/;?\s*$/, '');
  return `### ${code(member.name?.getText() ?? 'constructor')}\n\n\`\`\`text\n${signature}\n\`\`\`\n\n${commentOf(member)}`;
}

/** An object whose fields have comments gets a row for each of them. */
function listFields(members: readonly ts.TypeElement[], prefix = ''): readonly (readonly string[])[] {
  return members.filter(ts.isPropertySignature).flatMap((member) => {
    const { type, questionToken } = member;
    const name = `${prefix}${member.name.getText()}`;
    const fields =
      type !== undefined && ts.isTypeLiteralNode(type) && type.getText().includes('/**') ? type.members : [];
    const typeText = fields.length > 0 ? 'object' : (type?.getText().replaceAll('readonly ', '') ?? '');
    return [
      [code(questionToken ? `${name}?` : name), code(typeText), commentOf(member)],
      ...listFields(fields, `${name}.`),
    ];
  });
}

/** Throws if the node has no doc comment, because the page shows it. */
function commentOf(node: ts.Node): string {
  const comment = /\/\*\*((?:(?!\/\*\*).)*)\*\/\s*$/s.exec(
    node.getSourceFile().text.slice(node.getFullStart(), node.getStart()),
  )?.[1];
  if (comment === undefined) {
    throw new Error(`This needs a doc comment: ${node.parent.getText().slice(0, 40)}, ${node.getText()}`);
  }
  return comment
    .replaceAll(/^ *\* ?/gm, '')
    .trim()
    .replaceAll(/(?<!\n)\n(?!\n)/g, ' ')
    .replaceAll(/\{@link ([\w.]+)\}/g, '`$1`');
}

const code = (text: string): string => `\`${text}\``;

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [head, head.map(() => '---'), ...rows].map(line).join('\n');
}
