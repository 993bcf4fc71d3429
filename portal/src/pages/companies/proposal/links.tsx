import { ActionIcon, Button, Menu } from '@mantine/core';
import IconDots from '@tabler/icons-react/icons/IconDots';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import type { MandateCompany, MandateRepresentative } from '../../../../../src/client/openapi.ts';
import { useDesk } from '../../../session/session.tsx';
import type { List } from '../editor/company-form.ts';
import styles from '../lines.module.css';
import { useIsClient } from '../links.tsx';
import { grantOf } from '../words/lines.ts';
import { entryKey, lineKey } from './entry-key.ts';

/** Whether the user may propose changes from the company page, which must show today. */
export const useMayEdit = (): boolean => {
  const { dia, versao } = useSearch({ strict: false });
  const isClient = useIsClient();
  return useDesk().may('mandates:write') && !isClient && dia === undefined && versao === undefined;
};

const labels = { renovacao: 'Renovar', revogacao: 'Revogar' };

type Props = { cnpj: string; form: keyof typeof labels; item: string; subject: string };

/** Opens a short form about one instrument. */
export const FormLink = ({ cnpj, form, item, subject }: Props) =>
  useMayEdit() && (
    <Link
      to="/empresas/$cnpj/lancar"
      params={{ cnpj }}
      search={{ tipo: form, item }}
      className={styles.action}
      aria-label={`${labels[form]} ${subject}`}
    >
      {labels[form]}
    </Link>
  );

/** Opens the editor at one line of the record. */
export const EditLink = ({
  cnpj,
  list,
  index,
  subject,
}: {
  cnpj: string;
  list: List;
  index: number;
  subject: string;
}) =>
  useMayEdit() && (
    <Link
      to="/empresas/$cnpj/editar"
      params={{ cnpj }}
      search={{ linha: lineKey(list, index + 1) }}
      className={styles.action}
      aria-label={`Editar ${subject}`}
    >
      Editar
    </Link>
  );

/** The short forms that renew or end a person's powers. */
export const PersonMenu = ({
  record,
  index,
  isExpired,
}: {
  record: MandateCompany;
  index: number;
  isExpired: boolean;
}) => {
  const navigate = useNavigate();
  const person = record.people?.[index] as MandateRepresentative;
  const grant = grantOf(record, person);
  const open =
    (tipo: string, item = entryKey(person, index)) =>
    () =>
      void navigate({ to: '/empresas/$cnpj/lancar', params: { cnpj: record.cnpj }, search: { tipo, item } });

  return (
    useMayEdit() && (
      <Menu position="bottom-end" withinPortal={false} withInitialFocusPlaceholder={false}>
        <Menu.Target>
          <ActionIcon size={24} aria-label={`Mais ações: ${person.name}`}>
            <IconDots size={16} />
          </ActionIcon>
        </Menu.Target>
        <Menu.Dropdown>
          {grant?.kind === 'procuracao' && (
            <Menu.Item onClick={open('renovacao', grant.id)}>Renovar a procuração</Menu.Item>
          )}
          <Menu.Item onClick={open('substituicao')}>Substituir</Menu.Item>
          {!isExpired && <Menu.Item onClick={open('saida')}>Revogar</Menu.Item>}
        </Menu.Dropdown>
      </Menu>
    )
  );
};

const papers = { procuracao: 'Procuração', ata: 'Ata de eleição', alteracao: 'Alteração contratual' };

export const NewPaperMenu = ({ cnpj }: { cnpj: string }) => {
  const navigate = useNavigate();
  return (
    <Menu position="bottom-end" withinPortal={false} withInitialFocusPlaceholder={false}>
      <Menu.Target>
        <Button>Novo documento</Button>
      </Menu.Target>
      <Menu.Dropdown>
        {Object.entries(papers).map(([tipo, name]) => (
          <Menu.Item
            key={tipo}
            onClick={() =>
              void navigate({ to: '/empresas/$cnpj/lancar', params: { cnpj }, search: { tipo } })
            }
          >
            {name}
          </Menu.Item>
        ))}
        <Menu.Item onClick={() => void navigate({ to: '/empresas/$cnpj/editar', params: { cnpj } })}>
          Outra alteração
        </Menu.Item>
      </Menu.Dropdown>
    </Menu>
  );
};
