import { getRouteApi } from '@tanstack/react-router';
import { useEffect, useRef } from 'react';
import { useApiQuery } from '../../parts/api-query.ts';
import { useArea } from '../../parts/areas.ts';
import { fieldId, fieldsOf, Violations } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { FormErrors } from '../../parts/form-errors.tsx';
import { ButtonLink } from '../../parts/links.tsx';
import { useCompany } from '../../parts/names.ts';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { useDraft } from '../../session/drafts.ts';
import { useClauses } from './clause.tsx';
import { useContractFile } from './contract-file.tsx';
import { DeclaredSigning } from './declared.tsx';
import {
  ActFields,
  AreaField,
  CompanyFields,
  Guarantors,
  MoreFields,
  Part,
  SignatureFields,
} from './fields.tsx';
import { copyOf, declaresSigning, emptyOrder, filledIn, type NewOrderState } from './form.ts';
import { useSimulation } from './simulation.ts';
import { SimulationPanel } from './simulation-panel.tsx';

const route = getRouteApi('/ordens/nova');

/** The new-order form, with a live quorum simulation next to it. */
export const NewOrderPage = () => {
  const { cnpj, como } = route.useSearch();
  const draft = useDraft<NewOrderState>(`nova ${como ?? cnpj ?? ''}`, () => ({
    ...emptyOrder(''),
    requester: { id: 0, type: 'company', document: cnpj ?? '' },
  }));
  const { state } = draft;
  const company = useCompany(state.requester.document);
  const mine = useApiQuery('GET /v1/orders', { query: { mine: 'true', limit: 1 } });
  const last = company?.last ?? mine.data?.items[0];
  const { areas, areaId, standards } = useArea(state.areaId || last?.areaId);
  const filled = filledIn({ ...state, areaId }, standards.data, last);
  // Once the requesting company has been found, any edit also saves the values prefilled from the latest
  // order in the draft, so that they are no longer recomputed.
  const change = (part: Partial<NewOrderState>): void =>
    draft.setState({ ...(company ? filled : { ...state, areaId }), ...part });
  useCopy(como, draft);
  // Focus the CNPJ field, except on phones, where the keyboard would cover the page.
  useEffect(() => {
    if (!window.matchMedia('(width >= 800px)').matches) return;
    window.document.getElementById(fieldId('/requester/document'))?.focus();
  }, []);
  const isDeclared = declaresSigning(filled, standards.data);
  const clauses = useClauses(filled, isDeclared);
  const contract = useContractFile(filled.contract, change);
  const simulation = useSimulation(filled, standards.data, clauses.made, draft, contract.upload);
  const fields = { state: filled, standards: standards.data, change, field: fieldsOf(filled, change) };
  return (
    <Form send={simulation.create.run}>
      <Violations value={simulation.violations}>
        <Page
          title="Nova ordem"
          actions={
            <>
              <ButtonLink to="/ordens/planilha" variant="subtle" className="wide-only">
                Trazer de planilha
              </ButtonLink>
              <AreaField {...fields} areas={areas} />
            </>
          }
          panel={<SimulationPanel {...simulation} state={filled} />}
        >
          <FormErrors problem={simulation.create.problem} violations={simulation.refused} />
          {standards.error && <ProblemNotice problem={standards.error} retry={standards.refetch} />}
          <CompanyFields {...fields} company={company} />
          <ActFields {...fields} />
          <Part title="Assinatura">
            <SignatureFields {...fields} />
          </Part>
          {contract.field}
          {standards.data && standards.data.guarantors.max > 0 && (
            <Guarantors {...fields} parties={simulation.result?.parties ?? []} />
          )}
          {standards.data && isDeclared && (
            <DeclaredSigning
              state={filled}
              most={standards.data.maxRepresentatives}
              clauses={clauses}
              change={change}
            />
          )}
          <MoreFields {...fields} />
        </Page>
      </Violations>
    </Form>
  );
};

/**
 * Copies another order's data into the form once. Does nothing if the form was restored from a saved draft.
 */
const useCopy = (
  orderKey: string | undefined,
  { setState, wasRestored }: { setState: (state: NewOrderState) => void; wasRestored: boolean },
): void => {
  const { data } = useApiQuery('GET /v1/orders/{orderKey}', {
    path: { orderKey: orderKey ?? '' },
    when: orderKey !== undefined && !wasRestored,
  });
  const copied = useRef(wasRestored);
  useEffect(() => {
    if (!data || copied.current) return;
    copied.current = true;
    setState(copyOf(data));
  }, [data, setState]);
};
