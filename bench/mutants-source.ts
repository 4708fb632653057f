import { createHash } from 'node:crypto';
import ts from 'typescript';

/** A source file with one mechanical change. */
export interface Mutant {
  /** The method, and the code before and after. It has no line number, so it outlasts changes elsewhere. */
  readonly key: string;
  readonly line: number;
  readonly source: string;
}

/** Returns the texts that can stand in place of a node. */
type Mutator = (node: ts.Node, isNumber: (node: ts.Node) => boolean) => readonly string[];

const otherOperators: Readonly<Record<string, readonly string[]>> = {
  '<': ['<=', '>', '!=='],
  '<=': ['<', '>=', '==='],
  '>': ['>=', '<', '!=='],
  '>=': ['>', '<=', '==='],
  '===': ['!==', '<=', '>='],
  '!==': ['===', '<', '>'],
  '&&': ['||'],
  '||': ['&&'],
  '+': ['-'],
  '-': ['+'],
  '+=': ['-='],
  '-=': ['+='],
};

const changeOperator: Mutator = (node, isNumber) => {
  if (!ts.isBinaryExpression(node)) return [];
  return (otherOperators[node.operatorToken.getText()] ?? [])
    .filter((operator) => isNumber(node.left) || !/[<>]/.test(operator))
    .map((operator) => `${node.left.getText()} ${operator} ${node.right.getText()}`);
};

const dropOperand: Mutator = (node) =>
  ts.isBinaryExpression(node) && ['&&', '||', '+', '-'].includes(node.operatorToken.getText())
    ? [node.left.getText(), node.right.getText()]
    : [];

const changeBound: Mutator = (node) => {
  if (!ts.isCallExpression(node)) return [];
  const other = { 'Math.min': 'Math.max', 'Math.max': 'Math.min' }[node.expression.getText()];
  const values = node.arguments.map((value) => value.getText());
  return other === undefined ? [] : [`${other}(${values.join(', ')})`, ...values];
};

const fixCondition: Mutator = (node) => {
  const { parent, kind } = node;
  if (kind === ts.SyntaxKind.TrueKeyword) return ['false'];
  if (kind === ts.SyntaxKind.FalseKeyword) return ['true'];
  if (ts.isConditionalExpression(parent) && parent.condition === node) return ['true', 'false'];
  return ts.isIfStatement(parent) && parent.expression === node ? ['true', 'false'] : [];
};

/** Changes a number where it is assigned, passed, returned or put into a field. */
const missByOne: Mutator = (node, isNumber) => {
  const isField = ts.isShorthandPropertyAssignment(node);
  if (!(isField || isHandedOn(node)) || !isNumber(node)) return [];
  const text = node.getText();
  const value = ts.isBinaryExpression(node) || ts.isConditionalExpression(node) ? `(${text})` : text;
  return ['+', '-'].map((sign) => `${isField ? `${text}: ` : ''}${value} ${sign} 1`);
};

function isHandedOn(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isCallExpression(parent)) return parent.expression !== node;
  if (ts.isBinaryExpression(parent)) return parent.right === node && /^[+-]?=$/.test(parent.operatorToken.getText());
  return ts.isReturnStatement(parent) || (ts.hasOnlyExpressionInitializer(parent) && parent.initializer === node);
}

const dropStatement: Mutator = (node) => {
  if (ts.isExpressionStatement(node)) return ['{}'];
  const call = ts.isReturnStatement(node) && ts.isIfStatement(node.parent) ? node.expression : undefined;
  return call === undefined ? [] : ['return;', `${call.getText()};`];
};

const mutators = [changeOperator, dropOperand, changeBound, fixCondition, missByOne, dropStatement];

/** Prints and `state` only report, so a change there is no mistake in Raft. */
function isReport(node: ts.Node): boolean {
  if (ts.isMethodDeclaration(node)) return node.name.getText() === 'state';
  return ts.isExpressionStatement(node) && node.getText().startsWith('this.host.print(');
}

/** All mutants of the classes in a file, in the order of its lines. */
export function listMutants(path: string): readonly Mutant[] {
  // Without strict null checks, `number | undefined` is a number.
  const program = ts.createProgram([path], { lib: ['lib.es2022.d.ts'], types: [], strict: false });
  const [file, checker] = [program.getSourceFile(path), program.getTypeChecker()];
  if (file === undefined) throw new Error(`There is no file ${path}.`);
  const isNumber = (node: ts.Node): boolean => (checker.getTypeAtLocation(node).flags & ts.TypeFlags.NumberLike) !== 0;
  const mutants: Mutant[] = [];
  const counts = new Map<string, number>();
  const visit = (node: ts.Node): void => {
    if (isReport(node) || ts.isTypeNode(node)) return;
    for (const text of mutators.flatMap((mutate) => mutate(node, isNumber))) {
      const member = ts.findAncestor(node, ts.isClassElement)?.name?.getText() ?? 'constructor';
      const key = `${member}: ${node.getText()} → ${text}`.replaceAll(/\s+/g, ' ');
      const count = (counts.get(key) ?? 0) + 1;
      counts.set(key, count);
      const code = ts.isExpression(node) ? `(${text})` : text;
      mutants.push({
        key: count === 1 ? key : `${key} (${count})`,
        line: file.getLineAndCharacterOfPosition(node.getStart()).line + 1,
        source: file.text.slice(0, node.getStart()) + code + file.text.slice(node.end),
      });
    }
    node.forEachChild(visit);
  };
  for (const declaration of file.statements.filter(ts.isClassDeclaration)) visit(declaration);
  return mutants;
}

const SEED = 1;

/** Samples count from 1, and share no mutant. The order is that of a seeded hash of the keys, so an edit of the file changes few members. */
export function drawSample(mutants: readonly Mutant[], sample: number, size: number): readonly Mutant[] {
  return mutants
    .map((mutant) => ({ mutant, rank: createHash('sha256').update(`${SEED} ${mutant.key}`).digest() }))
    .sort((left, right) => left.rank.compare(right.rank))
    .slice((sample - 1) * size, sample * size)
    .map(({ mutant }) => mutant);
}
