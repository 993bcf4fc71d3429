import { useEffect, useRef } from 'react';
import type { NewOrder } from '../../../../src/client/openapi.ts';
import { amount, document } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useIsClient } from '../companies/links.tsx';
import { civilOf } from './civil-form.ts';
import type { NewOrderState, PartyState } from './form.ts';

/** Returns a form for another contract of the same parties and act. */
const duplicateOf = (request: NewOrder): NewOrderState => {
  const partyOf = ({ type, document: plain }: NewOrder['requester'], id: number): PartyState => ({
    id,
    type,
    document: type === 'company' ? document(plain) : plain,
    civil: civilOf(request.guarantorDetails?.find((details) => details.document === plain)),
    furtherActs: request.furtherActs
      ?.filter(({ party }) => (party ?? request.requester.document) === plain)
      .map(({ power }) => power),
  });

  return {
    areaId: request.areaId,
    platform: request.platform,
    signatureMethod: request.signatureMethod,
    power: request.power,
    amount: typeof request.amountCents === 'number' ? amount(request.amountCents) : '',
    contractId: '',
    securesOwnDebt: request.securesOwnDebt ?? undefined,
    signingDeadline: '',
    requestedBy: request.requestedBy ?? '',
    callbackUrl: '',
    requester: partyOf(request.requester, 0),
    guarantors: (request.guarantors ?? []).map((party, index) => partyOf(party, index + 1)),
    representatives: (request.representatives ?? []).map((one, index) => ({
      id: index + 1,
      party: one.party ?? '',
      document: one.document,
      name: one.name,
      email: one.email ?? '',
      phone: one.phone ?? '',
    })),
    clauses: {},
    copiedSigning: request.signing?.map((one) => ({
      ...one,
      party: one.party ?? request.requester.document,
    })),
  };
};

/** Returns a form with everything that an order had, including what only the API can give. */
const redoneOf = (request: NewOrder, orderKey: string, fileName = 'Contrato.pdf'): NewOrderState => {
  const { contractId, contract, callbackUrl, openAmount, signers, signingUrl, metadata } = request;

  return {
    ...duplicateOf(request),
    contractId: contractId ?? '',
    contract: contract ? { ...contract, name: fileName, orderKey } : undefined,
    callbackUrl: callbackUrl ?? '',
    carried: { openAmount, signers, signingUrl, metadata },
  };
};

/**
 * Fills the form once from the order to duplicate (`como`) or to redo (`refazer`), unless a draft was restored.
 * Returns the query that reads the order.
 */
export const useCopy = (
  { como, refazer }: { como?: string; refazer?: string },
  { setState, wasRestored }: { setState: (state: NewOrderState) => void; wasRestored: boolean },
) => {
  const path = { orderKey: refazer ?? como ?? '' };
  const isClient = useIsClient();
  const source = useApiQuery('GET /v1/orders/{orderKey}/request', {
    path,
    when: path.orderKey !== '' && !wasRestored,
  });
  const files = useApiQuery('GET /v1/orders/{orderKey}/signed-documents', {
    path,
    when: refazer !== undefined && !wasRestored && !isClient,
  });
  const request = files.isLoading ? undefined : (source.data?.request as NewOrder | undefined);
  const fileName = files.data?.contract?.name;

  const isCopied = useRef(wasRestored);
  useEffect(() => {
    if (!request || isCopied.current) return;
    isCopied.current = true;
    setState(refazer ? redoneOf(request, refazer, fileName) : duplicateOf(request));
  }, [request, refazer, fileName, setState]);

  return source;
};
