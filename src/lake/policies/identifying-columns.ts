import { isNamedAsIdentifier } from '../../shared/personal-columns.ts';
import type { Field } from '../iceberg/schema/schema.ts';

/** Amounts and instants have so many values that two people with one mask hardly share one. */
const fineGrainedType = /^(double|float|decimal\(\d+, ?[1-9]\d*\)|timestamp.*)$/;

/** Whether a column in clear tells apart people whose CPFs have the same mask, as a contract's number does and a state does not. */
export const tellsPeopleApart = ({ name, type }: Pick<Field, 'name' | 'type'>): boolean =>
  (typeof type === 'string' && fineGrainedType.test(type)) ||
  (type !== 'date' && type !== 'boolean' && isNamedAsIdentifier(name));
