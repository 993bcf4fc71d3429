/** One change that was lost when the database was restored to an earlier time. */
export type Undone = {
  /** The bank department (area) to inform; null if the change concerns all departments, or the operator. */
  readonly area: string | null;
  readonly kind: 'order' | 'mandate' | 'approval' | 'secret' | 'readers' | 'model' | 'table';
  /** An order key, a CNPJ, or the name of a setting, table or model. Never a CPF. */
  readonly id: string;
  /** Only for an order that is lost, or has lost a file or signature. Absent if it could name a person. */
  readonly contractId?: string | undefined;
  /** When the change was made, in ISO 8601. */
  readonly at: string;
  /**
   * Whether the change was applied again from the journal after the restore. If not, `text` says what to do.
   */
  readonly reapplied: boolean;
  readonly text: string;
};

const changeLine = ({ at, area, kind, id, contractId, reapplied, text }: Undone): string => {
  const contract = contractId === undefined ? '' : ` (area ${area}, contract ${JSON.stringify(contractId)})`;
  return `  ${at.slice(0, 19)}Z  ${reapplied ? 'reapplied' : 'LOST     '}  ${kind} ${id}: ${text}${contract}`;
};

/** Formats the changes as one section per bank department (area), oldest first. */
export const undoneText = (undone: readonly Undone[]): string[] =>
  [...Map.groupBy(undone, ({ area }) => area ?? '')]
    .sort(([one], [other]) => one.localeCompare(other))
    .flatMap(([area, changes]) => [
      '',
      `Changes after the restored time, for ${area === '' ? 'all areas' : `area ${area}`}:`,
      ...changes.toSorted((one, next) => one.at.localeCompare(next.at)).map(changeLine),
    ]);
