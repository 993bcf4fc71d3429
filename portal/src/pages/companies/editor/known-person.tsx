import { Button } from '@mantine/core';
import { isCpf } from '../../../../../src/shared/wording/check-digits.ts';
import { plainDocument } from '../../../format.ts';
import { useApiQuery } from '../../../parts/api-query.ts';
import { StateWord } from '../../../parts/state.tsx';
import classes from '../companies.module.css';
import { type Row, textIn, withValue } from './rows.ts';

/** Offers the name that the bank has for a typed CPF, and says where signature requests will go. */
export const KnownPerson = ({ row, onChange }: { row: Row; onChange: (row: Row) => void }) => {
  const cpf = plainDocument(textIn(row.values, 'cpf'));
  const when = isCpf(cpf) && row.stored?.cpf !== cpf;
  const { data } = useApiQuery('POST /v1/mandates/people/contact', { body: { cpf }, when });
  if (!when || !data?.name) return null;

  const { name, email } = data;
  const typed = textIn(row.values, 'name').trim();
  const usesStoredAddress = email !== null && textIn(row.values, 'email').trim() === '';
  if (typed === name && !usesStoredAddress) return null;

  return (
    <div className={`${classes.wide} ${classes.knownPerson}`} role="status">
      {typed !== name && (
        <p>
          <StateWord tone={typed === '' ? 'off' : 'warn'}>Este CPF já está cadastrado como {name}.</StateWord>{' '}
          <Button variant="subtle" size="compact-xs" onClick={() => onChange(withValue(row, 'name', name))}>
            Usar este nome
          </Button>
        </p>
      )}
      {usesStoredAddress && (
        <p className="soft">Com o e-mail em branco, os pedidos de assinatura vão para {email}.</p>
      )}
    </div>
  );
};
