import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  isArrayLiteralExpression,
  isObjectLiteralExpression,
  isPropertyAssignment,
  isSpreadElement,
  isStringLiteral,
  isVariableDeclaration,
  type Node,
} from 'typescript/ast';
import { SymbolFlags } from 'typescript/sync';
import { descendants, type Program, withProgram } from './program.ts';
import { checkout, sortedRecord } from './surface.ts';

/** Column name to Iceberg type, followed by ` required` if it is never null. */
type Columns = Record<string, string>;

const declaresTables = /\bTableDefinition\b|\b(createTable|ensureTable)\(/;

/**
 * Matches files that declare a query cluster's temporary work tables. These are not public: they last for one
 * run, and nothing else reads them.
 */
const declaresWorkTables = /\bopenWork\(/;

/** Returns the text of a string literal, or of a constant such as `rawColumns.events.key`. */
const constantText = ({ checker }: Program, node: Node): string | undefined => {
  if (isStringLiteral(node)) return node.text;

  const type = checker.getTypeAtLocation(node);
  return type?.isLiteralType() ? String(type.value) : undefined;
};

const columnOf = (program: Program, node: Node): [string, string][] => {
  if (!isObjectLiteralExpression(node)) return [];
  const fields = new Map(
    node.properties
      .filter(isPropertyAssignment)
      .map(({ name, initializer }) => [name.getText(), initializer]),
  );
  const [name, type] = [fields.get('name'), fields.get('type')];
  const column = name && type && constantText(program, name);
  if (!column || !type) return [];

  const written = isStringLiteral(type) ? type.text : type.getText().replaceAll(/\s+/g, ' ');
  return [[column, written + (fields.get('required')?.getText() === 'true' ? ' required' : '')]];
};

const columnsOf = (program: Program, list: Node | undefined): [string, string][] =>
  list && isArrayLiteralExpression(list)
    ? list.elements.flatMap((element) => {
        if (!isSpreadElement(element)) return columnOf(program, element);
        const found = program.checker.getSymbolAtLocation(element.expression);
        const symbol =
          found && found.flags & SymbolFlags.Alias ? program.checker.getAliasedSymbol(found) : found;
        const declaration = symbol?.valueDeclaration?.resolve();
        return declaration ? columnsOf(program, descendants(declaration).find(isArrayLiteralExpression)) : [];
      })
    : [];

/**
 * Returns a label for a list of lake columns: the table's name if the list is declared under that name as a
 * property key, otherwise the file and the constant that holds the list.
 */
const labelOf = (node: Node, path: string): string => {
  if (isPropertyAssignment(node) && isStringLiteral(node.name)) return node.name.text;
  if (isVariableDeclaration(node)) return `${path} ${node.name.getText()}`;
  return node.parent ? labelOf(node.parent, path) : path;
};

/** The columns that Lastro itself defines for lake tables. */
export const readLakeTables = (): Record<string, Columns> =>
  withProgram(checkout, (program) => {
    const tables = new Map<string, Columns>();
    for (const path of program.paths.filter((each) => each.startsWith('src/'))) {
      const text = readFileSync(join(checkout, path), 'utf8');
      const source = declaresTables.test(text) && !declaresWorkTables.test(text) && program.file(path);
      for (const list of source ? descendants(source).filter(isArrayLiteralExpression) : []) {
        if (!list.elements.some((element) => columnOf(program, element).length > 0)) continue;
        const label = labelOf(list, path);
        tables.set(label, { ...tables.get(label), ...Object.fromEntries(columnsOf(program, list)) });
      }
    }
    return sortedRecord(tables);
  });
