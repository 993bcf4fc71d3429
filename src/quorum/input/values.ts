import { formatPointer } from '../../shared/json-pointer.ts';
import { MAX_DEPTH } from '../../shared/json-text.ts';
import type { PlainCode } from '../../shared/wording/violations/violations.ts';
import type { Violation } from '../contract.ts';
import { isDocumentNumber } from '../scalars/document-number.ts';

/**
 * Checks every value at any depth, including `context`, since all of it is hashed: strings and keys must be
 * well-formed Unicode, numbers exact (no integer beyond 2^53 − 1, no infinity), and all values JSON. Returns
 * false if the value is nested too deeply to check further.
 */
export const checkValues = (value: unknown, violations: Violation[]): boolean => {
  const path: (string | number)[] = [];
  const add = (message: string): void => {
    violations.push({ pointer: formatPointer(path), message });
  };
  const walk = (node: unknown): boolean => {
    if (typeof node === 'string') {
      if (!node.isWellFormed()) add(`expected well-formed Unicode, found a lone surrogate in ${show(node)}`);
      return true;
    }
    if (typeof node === 'number') {
      if (!(Math.abs(node) <= Number.MAX_SAFE_INTEGER)) {
        add(`expected a number of at most 2^53 - 1 (9007199254740991), found ${node}`);
      }
      return true;
    }
    if (node === null || typeof node === 'boolean') return true;
    if (typeof node !== 'object') {
      add(`expected a JSON value, found ${typeof node}`);
      return true;
    }
    if (path.length > MAX_DEPTH) {
      add(`expected at most ${MAX_DEPTH} levels of nesting, found more`);
      return false;
    }
    for (const key of Array.isArray(node) ? node.keys() : Object.keys(node)) {
      path.push(key);
      if (typeof key === 'string' && !key.isWellFormed())
        add(`expected a key of well-formed Unicode, found a lone surrogate`);
      const goOn = walk((node as Fields)[key]);
      path.pop();
      if (!goOn) return false;
    }
    return true;
  };
  return walk(value);
};

/** The fields of an unvalidated input object. */
export type Fields = Readonly<Record<string, unknown>>;

/** Returns the value as a record, or undefined if it is not an object or is an array. */
export const asRecord = (value: unknown): Fields | undefined =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : undefined;

/** Returns the value if it is an array, otherwise an empty one; the shape check reports the wrong type. */
export const asList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** Reports a violation: where, what was expected there, and what was found. A mistake that a form can make has a code. */
export type Refuse = (pointer: string, expected: string, found: string, code?: PlainCode) => void;

/** Formats a value briefly for an error message. Never prints a CPF or CNPJ, since messages are logged. */
export const show = (value: unknown): string => {
  if (value === undefined) return 'nothing';
  if (Array.isArray(value)) return `an array of ${value.length}`;
  if (typeof value === 'object' && value !== null) return 'an object';
  if (typeof value === 'string' && isDocumentNumber(value)) return 'a CPF or a CNPJ';
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return (text.length <= 60 ? text : `${text.slice(0, 57)}...`).toWellFormed();
};
