/** Reads a person's rows for their access answer, and follows their values into the SQL models that copy them. */

import { type Flow, originOf, parseOrigin } from '../../lineage/lineage.ts';
import { factsOf, type GovernedTable, lineagesOf, rowHash } from '../../policies/decide.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import type { SoughtPerson } from '../erasure/matching.ts';
import type { Subject } from '../erasure/subjects.ts';
import { fieldsOf, type LinkGraph, ownSubjects, subjectsOf } from '../links/graph.ts';
import { omissionsIn } from './omissions.ts';
import { maxRecords, type Row, recordsOf, type TracedSubject } from './records.ts';

export type OwnRows = {
  readonly records: readonly Row[];
  /** A SQL model's columns that the answer leaves out, because they may have been taken from somebody else. */
  readonly withheldColumns: readonly string[];
  /** The columns of another table that the answer leaves out, until `with` says whose they are. */
  readonly unattributedColumns: readonly string[];
};

/** `shown`: the columns, in lower case, that the answer shows whole in every row of the person. */
type Read = OwnRows & { readonly shown: readonly string[] };

const unread: Read = { records: [], withheldColumns: [], unattributedColumns: [], shown: [] };

const describeRows = (
  governed: GovernedTable,
  subjects: readonly Subject[],
  records: readonly Row[],
  cpf: string,
): Read => {
  const { personal } = governed.policy;
  const columns = fieldsOf(governed)
    .map(({ name }) => name)
    .filter((name) => name !== rowHash);
  const rows = records.map((record) => ({
    record,
    omissions: omissionsIn(record, Object.fromEntries(personal), cpf),
  }));

  const isAbsent = (name: string): boolean => !records.some((record) => name in record);
  const isPersonal = (name: string): boolean => personal.has(name.toLowerCase());
  const isDoubtful = (name: string): boolean =>
    isPersonal(name) &&
    rows.some(({ record, omissions }) => record[name] !== null && omissions.get(name) === 'doubtful');
  const isNobodys = (name: string): boolean =>
    isPersonal(name) && !subjects.some(({ own }) => own.includes(name.toLowerCase()));
  const isShown = (name: string): boolean =>
    !subjects.some(({ column, parts }) => parts && column === name.toLowerCase()) &&
    rows.every(({ record, omissions }) => name in record && !omissions.has(name));

  const isModel = ownSubjects(governed).length === 0;
  const lacksWith = !isModel && subjects.some(({ column, parts }) => !parts && !personal.get(column)?.with);
  return {
    records,
    withheldColumns: isModel ? columns.filter((name) => isAbsent(name) || isDoubtful(name)) : [],
    unattributedColumns: lacksWith
      ? columns.filter((name) => isDoubtful(name) || (isAbsent(name) && isNobodys(name)))
      : [],
    shown: records.length < maxRecords ? columns.filter(isShown).map((name) => name.toLowerCase()) : [],
  };
};

/** Returns a function that reads the person's rows of a table, once. */
export const openOwnRows = (
  deps: LakeDeps,
  graph: LinkGraph,
  person: SoughtPerson,
): ((governed: GovernedTable) => Promise<OwnRows>) => {
  const reads = new Map<string, Read>();

  /**
   * The source columns that a model may show. If its CPF or code *pins* a source's, every source row behind one of its
   * rows is that person's: no join, window or total brought in another's.
   */
  const shownOrigins = async ({ target }: Subject, { pins }: Flow): Promise<string[]> => {
    const origins: string[] = [];

    for (const { table, column } of pins.map(parseOrigin)) {
      const source = graph.tables.get(table);
      const identifies = (each: Subject): boolean =>
        each.column === column && each.target === target && !each.member;
      if (source && (target === `${table}.${column}` || subjectsOf(graph, source).some(identifies))) {
        origins.push(...(await read(source)).shown.map((name) => originOf(table, name)));
      }
    }
    return origins;
  };

  const traceSubjects = async (governed: GovernedTable): Promise<TracedSubject[]> => {
    const [lineage] = lineagesOf(graph.policies, governed.name, factsOf(governed.table));
    const flows = lineage?.columns ?? [];
    const subjects: TracedSubject[] = [];

    for (const subject of subjectsOf(graph, governed)) {
      const identifying = flows.find(({ name }) => name.toLowerCase() === subject.column);
      const shown = identifying && 'sources' in subject ? await shownOrigins(subject, identifying) : [];
      const traced = flows.filter(({ copies, uses }) => {
        const origins = [...copies, ...uses];
        return origins.length > 0 && origins.every((origin) => shown.includes(origin));
      });
      subjects.push({ ...subject, traced: traced.map(({ name }) => name.toLowerCase()) });
    }
    return subjects;
  };

  const read = async (governed: GovernedTable): Promise<Read> => {
    const known = reads.get(governed.name);
    if (known) {
      return known;
    }

    // This ends the recursion if a model reads its own table.
    reads.set(governed.name, unread);
    const subjects = await traceSubjects(governed);
    const records = await recordsOf(deps, governed, subjects, person);
    const result = records.length > 0 ? describeRows(governed, subjects, records, person.cpf) : unread;
    reads.set(governed.name, result);
    return result;
  };

  return read;
};
