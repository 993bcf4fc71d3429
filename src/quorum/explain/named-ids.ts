/** The names of the fields that a type declares, at any depth. */
type DeclaredField<Value> = Value extends readonly (infer Item)[]
  ? DeclaredField<Item>
  : Value extends object
    ? {
        [Key in keyof Value & string]: string extends Key ? never : Key | DeclaredField<Value[Key]>;
      }[keyof Value & string]
    : never;

/** Unvalidated input declares no field, and may have any. */
type FieldOf<Value> = [DeclaredField<Value>] extends [never] ? string : DeclaredField<Value>;

/**
 * Collects the distinct strings under any of the given fields, at any depth, such as the ids that rules and groups refer
 * to. A typed value must declare those fields, so that renaming one is a compile error here.
 */
export const namesIn = <Value>(value: Value, fields: readonly NoInfer<FieldOf<Value>>[]): string[] => {
  const keys: readonly unknown[] = fields;
  const names = new Set<string>();
  const collect = (node: unknown, isNamed: boolean): void => {
    if (typeof node === 'string') {
      if (isNamed) names.add(node);
    } else if (Array.isArray(node)) {
      for (const item of node) collect(item, isNamed);
    } else if (typeof node === 'object' && node !== null) {
      for (const [key, member] of Object.entries(node)) collect(member, keys.includes(key));
    }
  };
  collect(value, false);
  return [...names];
};
