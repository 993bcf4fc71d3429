import { SegmentedControl } from '@mantine/core';
import type { AmountGroup, OrdersInsight, SigningInsight } from '../../../../src/client/openapi.ts';
import { money } from '../../../../src/shared/wording/formats.ts';
import { count } from '../../format.ts';
import { useOrderKinds } from '../../parts/areas.ts';
import { useInAddress } from '../../parts/in-address.ts';
import { useAreaNames, useNames } from '../../parts/names.ts';
import { Section } from '../../parts/section.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { type Outcome, outcomesOf, rateOf } from './outcomes.tsx';
import { percent } from './period.ts';

const groupings = { byArea: 'Área', byPlatform: 'Plataforma', byMethod: 'Meio' } as const;

type IsUntracked = (group: AmountGroup) => boolean;

const notTracked = <small>não acompanhado</small>;

const outcomeColumn = ({ state, name }: Outcome, isUntracked: IsUntracked): Column<AmountGroup> => ({
  name,
  className: 'number',
  of: (group) => (
    <>
      <span className="phone-only">{name} </span>
      {state === 'signed' && isUntracked(group) ? (
        notTracked
      ) : (
        <>
          {count(group[state])} <small>({percent(rateOf(group, state))})</small>
        </>
      )}
    </>
  ),
});

const amountColumns: Column<AmountGroup>[] = [
  { name: 'Ordens', className: 'number tally', of: ({ orders }) => count(orders) },
  {
    name: 'Valor das ordens',
    className: 'number sum wide-only',
    of: ({ amountCents }) => money(amountCents),
  },
];

const trackedColumns = (isUntracked: IsUntracked): Column<AmountGroup>[] => [
  {
    name: 'Valor assinado',
    className: 'number sum',
    of: (group) => (isUntracked(group) ? notTracked : money(group.signedCents)),
  },
  { name: 'Com quórum', className: 'number wide-only', of: (group) => percent(rateOf(group, 'quorum')) },
];

const untrackedColumns: Column<AmountGroup>[] = [
  { name: 'Com quórum', className: 'number', of: (group) => percent(rateOf(group, 'quorum')) },
  { name: 'Sem quórum', className: 'number wide-only', of: (group) => percent(rateOf(group, 'refused')) },
];

/** The period's amounts and outcomes by area, platform or signature method. */
export const Groups = ({
  orders,
  signing,
  isTracked,
}: {
  orders: OrdersInsight;
  signing: SigningInsight;
  isTracked: boolean;
}) => {
  const [chosen, setBy] = useInAddress('por');
  const by = Object.hasOwn(groupings, chosen) ? (chosen as keyof typeof groupings) : 'byArea';
  const [areaName, keyName] = [
    useAreaNames(),
    useNames(by === 'byMethod' ? 'signatureMethods' : 'platforms'),
  ];
  const { untrackedAreas } = useOrderKinds();

  const isUntracked: IsUntracked = (group) => {
    const handedOverAll = group.notTracked > 0 && group.notTracked === group.quorum;
    return handedOverAll || (by === 'byArea' && untrackedAreas.includes(group.key));
  };
  const grouping = groupings[by].toLowerCase();
  const decided = (key: string) => orders[by].find((group) => group.key === key);
  const nameColumn: Column<AmountGroup> = {
    name: groupings[by],
    of: ({ key }) => decided(key)?.name ?? (by === 'byArea' ? areaName(key) : keyName(key)),
  };

  return (
    <Section
      title={`Por ${grouping}`}
      aside={
        <SegmentedControl
          aria-label="Agrupar por"
          value={by}
          onChange={setBy}
          data={Object.entries(groupings).map(([value, label]) => ({ value: value as typeof by, label }))}
        />
      }
    >
      <Table
        label={`Por ${grouping}`}
        items={signing[by]}
        keyOf={({ key }) => key}
        columns={[
          nameColumn,
          ...amountColumns,
          ...(isTracked ? trackedColumns(isUntracked) : untrackedColumns),
        ]}
      />
      {isTracked && (
        <Table
          label={`Desfechos de cada ${grouping}`}
          className="stacked group-outcomes"
          items={signing[by]}
          keyOf={({ key }) => key}
          columns={[
            nameColumn,
            ...outcomesOf(signing.total).map((outcome) => outcomeColumn(outcome, isUntracked)),
          ]}
        />
      )}
    </Section>
  );
};
