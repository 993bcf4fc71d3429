import { Button, Menu } from '@mantine/core';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { useDesk } from '../../../session/session.tsx';
import { useIsClient } from '../links.tsx';

/** Whether the user may propose changes from the company page, which must show today. */
export const useMayEdit = (): boolean => {
  const { dia } = useSearch({ strict: false });
  const isClient = useIsClient();
  return useDesk().may('mandates:write') && !isClient && dia === undefined;
};

const labels = { renovacao: 'Renovar', revogacao: 'Revogar', saida: 'Revogar', substituicao: 'Substituir' };

type Props = { cnpj: string; form: keyof typeof labels; item: string; subject: string };

/** Opens a short form about one person or instrument. */
export const FormLink = ({ cnpj, form, item, subject }: Props) =>
  useMayEdit() && (
    <Link
      to="/empresas/$cnpj/lancar"
      params={{ cnpj }}
      search={{ tipo: form, item }}
      className="link entry-action"
      aria-label={`${labels[form]} ${subject}`}
    >
      {labels[form]}
    </Link>
  );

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
      </Menu.Dropdown>
    </Menu>
  );
};
