import { type MantineColorScheme, Menu, useMantineColorScheme } from '@mantine/core';
import { useNavigate } from '@tanstack/react-router';
import { type ReactElement, useState } from 'react';
import { useAction } from '../parts/action.ts';
import { signOut } from '../session/person.ts';
import { FeedbackDialog } from './feedback-dialog.tsx';
import { useKeys } from './keys.ts';
import { KeysDialog } from './keys-dialog.tsx';
import type { Section } from './sections.ts';

const schemes: readonly [MantineColorScheme, string][] = [
  ['auto', 'Como no sistema'],
  ['light', 'Claro'],
  ['dark', 'Escuro'],
];

/** The user menu, with preferences and sign-out. `children` is the button that opens it. */
export const PersonMenu = ({
  children,
  more = [],
}: {
  children: ReactElement;
  /** Sections that do not fit in the phone's bottom bar. */
  more?: readonly Section[];
}) => {
  const navigate = useNavigate();
  const leave = useAction(signOut);
  const { colorScheme, setColorScheme } = useMantineColorScheme();
  const { areOn, setOn } = useKeys();
  const [isFeedbackOpen, setFeedbackOpen] = useState(false);
  const [isHelping, setHelping] = useState(false);
  return (
    <>
      <Menu width={250} position="top-start">
        <Menu.Target>{children}</Menu.Target>
        <Menu.Dropdown>
          {more.map(({ to, name, Icon }) => (
            <Menu.Item
              key={to}
              leftSection={<Icon size={16} aria-hidden />}
              onClick={() => void navigate({ to })}
            >
              {name}
            </Menu.Item>
          ))}
          <Menu.Label>Cores</Menu.Label>
          <Menu.RadioGroup
            value={colorScheme}
            onChange={(scheme) => setColorScheme(scheme as MantineColorScheme)}
          >
            {schemes.map(([scheme, name]) => (
              <Menu.RadioItem key={scheme} value={scheme}>
                {name}
              </Menu.RadioItem>
            ))}
          </Menu.RadioGroup>
          <Menu.Divider />
          <Menu.CheckboxItem checked={areOn} onChange={setOn}>
            Atalhos de uma letra
          </Menu.CheckboxItem>
          <Menu.Item onClick={() => setHelping(true)}>Ver os atalhos</Menu.Item>
          <Menu.Divider />
          <Menu.Item onClick={() => setFeedbackOpen(true)}>Dizer o que achou desta página</Menu.Item>
          {leave.problem && <Menu.Label>Você ainda não saiu. Tente de novo.</Menu.Label>}
          <Menu.Item closeMenuOnClick={false} onClick={() => void leave.run(false)}>
            Sair
          </Menu.Item>
          <Menu.Item closeMenuOnClick={false} onClick={() => void leave.run(true)}>
            Sair em todos os navegadores
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
      {isHelping && <KeysDialog onClose={() => setHelping(false)} />}
      {isFeedbackOpen && <FeedbackDialog onClose={() => setFeedbackOpen(false)} />}
    </>
  );
};
