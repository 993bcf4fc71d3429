import { Button } from '@mantine/core';
import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import { Notice } from '../../../parts/notice.tsx';
import { type Row, textIn, withValue } from './rows.ts';
import { doubtfulRole } from './titles.ts';

type Props = { row: Row; record: MandateCompany; onChange: (row: Row) => void };

/** Asks whether a role such as "Diretor-Presidente" is a title within another. Either answer stores the title. */
export const TitleQuestion = ({ row, record, onChange }: Props) => {
  const proposed = doubtfulRole(row, record);
  if (!proposed) return null;

  const title = textIn(row.values, 'role');
  const answer = (role: string) => () => onChange(withValue(withValue(row, 'title', title), 'role', role));
  return (
    <Notice tone="warn" title={`Quando uma regra pede ${proposed}, “${title}” também conta?`}>
      <div className="actions">
        <Button variant="default" size="xs" onClick={answer(proposed)}>
          Sim, conta como {proposed}
        </Button>
        <Button variant="default" size="xs" onClick={answer(title)}>
          Não, é outro cargo
        </Button>
      </div>
    </Notice>
  );
};
