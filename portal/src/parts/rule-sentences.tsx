import { Button, NativeSelect } from '@mantine/core';
import { groupName } from '../words/decision.ts';
import type { Alternative, Requirement } from './alternatives.ts';
import { nextId } from './next-id.ts';

type NameOf = (group: string) => string | undefined;

const usual = [
  ...Array.from({ length: 10 }, (_, index) => ({ value: String(index + 1), label: String(index + 1) })),
  { value: 'majority', label: 'a maioria' },
  { value: 'all', label: 'todos' },
];

/** Returns the options for the number of signers, including the rule's current value. */
const minsWith = (min: string) =>
  usual.some(({ value }) => value === min) ? usual : [{ value: min, label: min }, ...usual];

/** Edits a rule's signers as sentences: "2 de Diretoria, ou 1 de Presidência". */
export const RuleSentences = ({
  groups,
  nameOf,
  alternatives,
  isOpen = true,
  onChange,
}: {
  groups: readonly string[];
  /** A group's display name, if it has one. */
  nameOf?: NameOf;
  alternatives: readonly Alternative[];
  /** Whether to show the buttons that add and remove signer combinations, and the groups required in each. */
  isOpen?: boolean;
  onChange: (alternatives: readonly Alternative[]) => void;
}) => {
  const first = { id: 1, group: groups[0] ?? '', min: '1' };
  const set = (changed: Alternative): void =>
    onChange(alternatives.map((one) => (one.id === changed.id ? changed : one)));
  return (
    <div className="sentences">
      {alternatives.map((alternative, index) => {
        const { id, requires } = alternative;
        const more = (): void =>
          set({ ...alternative, requires: [...requires, { ...first, id: nextId(requires) }] });
        return (
          <div key={id}>
            <span className="faint">{index > 0 && 'ou'}</span>
            {requires.map((one, at) => (
              <Sentence
                key={one.id}
                groups={groups}
                nameOf={nameOf}
                requirement={one}
                isFirst={at === 0}
                onChange={(changed) =>
                  set({
                    ...alternative,
                    requires: requires.map((other) => (other.id === one.id ? changed : other)),
                  })
                }
              />
            ))}
            {alternative.note && <small>{alternative.note}</small>}
            {isOpen && (
              <Button variant="subtle" size="compact-xs" onClick={more}>
                e mais
              </Button>
            )}
            {isOpen && alternatives.length > 1 && (
              <Button
                variant="subtle"
                size="compact-xs"
                onClick={() => onChange(alternatives.filter((other) => other.id !== id))}
              >
                Retirar
              </Button>
            )}
          </div>
        );
      })}
      {isOpen && (
        <Button
          variant="subtle"
          size="compact-xs"
          onClick={() => onChange([...alternatives, { id: nextId(alternatives), requires: [first] }])}
        >
          Outra alternativa
        </Button>
      )}
    </div>
  );
};

const Sentence = ({
  groups,
  nameOf,
  requirement,
  isFirst,
  onChange,
}: {
  groups: readonly string[];
  nameOf: NameOf | undefined;
  requirement: Requirement;
  isFirst: boolean;
  onChange: (requirement: Requirement) => void;
}) => (
  <span>
    {!isFirst && <span className="faint">e </span>}
    <NativeSelect
      aria-label="Quantas pessoas"
      variant="unstyled"
      data={minsWith(requirement.min)}
      value={requirement.min}
      onChange={({ currentTarget }) => onChange({ ...requirement, min: currentTarget.value })}
    />
    <span className="faint"> de </span>
    <NativeSelect
      aria-label="Grupo"
      variant="unstyled"
      data={groups.map((group) => ({ value: group, label: nameOf?.(group) ?? groupName(group) }))}
      value={requirement.group}
      onChange={({ currentTarget }) => onChange({ ...requirement, group: currentTarget.value })}
    />
  </span>
);
