import { Button, UnstyledButton } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useNavigate } from '@tanstack/react-router';
import { useEffect, useState } from 'react';
import type { Call } from '../../api/client.ts';
import { plainDocument, document as written } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useAreas } from '../../parts/areas.ts';
import { Dialog } from '../../parts/dialog.tsx';
import { SelectField, TextField } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { Waiting } from '../../parts/waiting.tsx';
import { useDesk } from '../../session/session.tsx';
import { caseOf, knownActs, type LabCase, type LabCompany } from './case.ts';

type Load = { amountCents: number; change: (state: LabCase) => void };

type RulesQuery = Omit<LabCompany, 'name'> & { power: string };

const loadRules = async (
  call: Call,
  { document: cnpj, areaId, platform, power }: RulesQuery,
  { amountCents, change }: Load,
): Promise<void> => {
  const query = { areaId, platform, power };
  const found = await call('GET /v1/companies/{cnpj}/rules', { path: { cnpj }, query });
  change(caseOf(found, { areaId, platform }, amountCents));
};

/** Loads a company's rules for the area, act and platform of its latest order, or else the first available ones. */
const loadCompany = async (
  call: Call,
  document: string,
  firstArea: string | undefined,
  load: Load,
): Promise<void> => {
  const { last } = await call('GET /v1/companies/{cnpj}', { path: { cnpj: document } });
  const areaId = last?.areaId ?? firstArea ?? '';
  const standards = await call('GET /v1/areas/{areaId}/standards', { path: { areaId } });
  const acts = knownActs(standards);
  const power = (acts.find(({ key }) => key === last?.power) ?? acts[0])?.key ?? '';
  const platform = last?.platform ?? standards.platforms[0]?.key ?? '';
  await loadRules(call, { document, areaId, platform, power }, load);
};

/** Loads the company that a link names. It stands in for the laboratory meanwhile, so no other case passes for it. */
export const LinkedCompany = ({ cnpj, ...load }: Load & { cnpj: string }) => {
  const { call } = useDesk();
  const { choices } = useAreas();
  const navigate = useNavigate();
  const { run, problem } = useAction(async () => {
    await loadCompany(call, cnpj, choices[0]?.value, load);
    if (window.location.search.includes(cnpj)) await navigate({ to: '/laboratorio', replace: true });
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: each company is loaded once
  useEffect(() => void run(), [cnpj]);

  return (
    <Page title="Laboratório de quórum">
      <Waiting for="Carregando a empresa" while={!problem} />
      {problem && <ProblemNotice problem={problem} retry={run} />}
    </Page>
  );
};

/** A button that loads a company's people, groups and rules into the laboratory. */
export const LoadCompany = (load: Load) => {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button variant="default" onClick={() => setOpen(true)}>
        Carregar empresa
      </Button>
      {isOpen && <CompanyDialog {...load} onClose={() => setOpen(false)} />}
    </>
  );
};

/** Finds companies by name if they have an order, and any company by its full CNPJ. */
const useCompanies = (text: string) => {
  const [searchText] = useDebouncedValue(text.trim(), 150);
  const cnpj = plainDocument(searchText);
  const isWhole = /^[0-9A-Z]{12}\d{2}$/.test(cnpj);
  const one = useApiQuery('GET /v1/companies/{cnpj}', { path: { cnpj }, when: isWhole });
  const some = useApiQuery('GET /v1/search', {
    query: { q: searchText },
    when: !isWhole && searchText.length > 1,
    keep: true,
  });
  const companies = isWhole ? (one.data?.name ? [one.data] : []) : (some.data?.companies ?? []);
  const { error, isFetching } = isWhole ? one : some;
  const isMissing = searchText.length > 1 && !error && !isFetching && companies.length === 0;
  return { companies, error, isMissing };
};

const CompanyDialog = ({ onClose, ...load }: Load & { onClose: () => void }) => {
  const { call } = useDesk();
  const { choices } = useAreas();
  const [text, setText] = useState('');
  const { companies, error, isMissing } = useCompanies(text);
  const choose = useAction(async (document: string) => {
    await loadCompany(call, document, choices[0]?.value, load);
    onClose();
  });
  const [first] = companies;
  const problem = choose.problem ?? error;
  return (
    <Dialog
      opened
      onClose={onClose}
      title="Carregar empresa"
      actions={
        <Button variant="default" onClick={onClose}>
          Fechar
        </Button>
      }
    >
      <Form send={() => first && choose.run(first.document)}>
        <TextField label="Empresa" hint="Nome ou CNPJ" value={text} onChange={setText} maxLength={200} />
      </Form>
      {problem && <ProblemNotice problem={problem} />}
      <div role="status">
        {isMissing && (
          <p className="soft">
            Nada com “{text.trim()}”. Uma empresa ainda sem ordem se acha pelo CNPJ inteiro.
          </p>
        )}
        <ul className="steps">
          {companies.map(({ document, name }) => (
            <li key={document}>
              <UnstyledButton
                className="link"
                disabled={choose.busy}
                onClick={() => void choose.run(document)}
              >
                {name ?? written(document)}
              </UnstyledButton>
              <small>{written(document)}</small>
            </li>
          ))}
        </ul>
      </div>
    </Dialog>
  );
};

/** Selects the act to sign. Rules depend on the act, so a change reloads them. */
export const CompanyAct = ({ company, power, ...load }: Load & { company: LabCompany; power: string }) => {
  const { call } = useDesk();
  const { areaId } = company;
  const { data } = useApiQuery('GET /v1/areas/{areaId}/standards', { path: { areaId } });
  const choose = useAction((chosen: string) => loadRules(call, { ...company, power: chosen }, load));
  return (
    <div className="lab-act">
      <SelectField
        label="Ato"
        value={power}
        onChange={(chosen) => void choose.run(chosen)}
        options={data ? knownActs(data).map(({ key, name }) => ({ value: key, name })) : []}
      />
      {choose.problem && <ProblemNotice problem={choose.problem} />}
    </div>
  );
};
