import {
  factsOf,
  type GovernedTable,
  type LinkGraph,
  lineagesOf,
  ownSubjects,
  type PersonalColumn,
  pathsToCpf,
  retainingTables,
  routesOfTable,
  subjectName,
  subjectsOf,
} from '../lake/lake.ts';

/** How an erasure finds one of the people in a table's rows, and what it does. */
export type ErasureRule = {
  /** The column, or the place in its JSON documents, with the person's CPF or code. */
  readonly column: string;
  /** The other tables' columns that lead from a code to the CPF; see `pathsToCpf`. */
  readonly paths: readonly (readonly string[])[];
  /** `follow`: the table is a SQL model, which loses what its sources lose. */
  readonly action: 'delete' | 'anonymise' | 'keep' | 'follow';
  readonly retain: NonNullable<PersonalColumn['retain']> | null;
};

/**
 * Describes a table for the record of processing. `keptWith`: the tables whose `linked` periods keep its rows.
 * `derivedFrom`: the tables that its SQL reads.
 */
export const erasureRules = (
  graph: LinkGraph,
  table: GovernedTable,
): { rules: ErasureRule[]; keptWith: string[]; derivedFrom: readonly string[] } => {
  const isDeclared = ownSubjects(table).length > 0;
  const rules = subjectsOf(graph, table).map(
    (subject): ErasureRule => ({
      column: subjectName(subject),
      paths: pathsToCpf(graph, subject),
      action: isDeclared ? subject.erase : 'follow',
      retain: subject.retain ?? null,
    }),
  );

  const [lineage] = lineagesOf(graph.policies, table.name, factsOf(table.table));
  return {
    rules,
    keptWith: retainingTables(routesOfTable(graph, table)),
    derivedFrom: lineage?.tables ?? [],
  };
};

/** Returns each path as `contrato > core.contratos.cod_cliente > core.clientes.cpf`. */
export const pathTexts = ({ column, paths }: ErasureRule): string[] =>
  paths.map((path) => [column, ...path].join(' > '));
