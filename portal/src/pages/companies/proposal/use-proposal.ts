import { useEffect, useRef, useState } from 'react';
import type { CompanyMandate } from '../../../../../src/client/openapi.ts';
import type { ApiProblem } from '../../../api/problem.ts';
import { plainDocument } from '../../../format.ts';
import type { Reading } from '../../../parts/paper/pages.ts';
import { isCnpj, isOfAnotherCompany } from '../../../parts/paper/suggestions.ts';
import { usePaper } from '../../../parts/paper/use-paper.ts';
import { type Saved, useSavedDraft } from '../../../session/saved-drafts.tsx';
import { useDesk } from '../../../session/session.tsx';
import { documentAddress } from '../links.tsx';
import type { Rejected } from '../rejected.tsx';

/** What every form that proposes a change has: its draft, its reason, its files and the paper in sight. */

export type Draft<Form> = {
  readonly form: Form;
  readonly reason: string;
  /** The reference of the document that supports the change, if it is not an instrument's. */
  readonly proof: string;
  /** The names of the attached files, by reference. */
  readonly files: Readonly<Record<string, string>>;
};

const referenceOf = async (file: File): Promise<string> => {
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', await file.arrayBuffer()));
  return `sha256:${[...digest].map((byte) => byte.toString(16).padStart(2, '0')).join('')}`;
};

/**
 * Stores the chosen files as soon as the company's CNPJ is known, which is often read from one of them. A stored
 * file stays among the company's, so those that are `held` wait until a proposal that cites them is sent.
 */
const useUploads = (cnpj: string, files: ReadonlyMap<string, File>, held: readonly string[]) => {
  const { call } = useDesk();
  const [problem, setProblem] = useState<ApiProblem>();
  const started = useRef(new Map<string, Promise<unknown>>());

  const upload = (reference: string, file: File): Promise<unknown> => {
    const key = `${cnpj} ${reference}`;
    const request =
      started.current.get(key) ??
      call('POST /v1/mandates/companies/{cnpj}/documents', {
        path: { cnpj },
        query: { name: file.name },
        body: file,
      }).then(
        () => setProblem(undefined),
        (error: ApiProblem) => {
          started.current.delete(key);
          setProblem(error);
        },
      );
    started.current.set(key, request);
    return request;
  };
  const dueFor = (sent: string) =>
    [...files].filter(([reference]) => !held.includes(reference) || sent.includes(reference));
  const finish = async (sent: object = {}): Promise<void> => {
    const due = dueFor(JSON.stringify(sent));
    if (isCnpj(cnpj)) await Promise.all(due.map(([reference, file]) => upload(reference, file)));
  };

  const batch = dueFor('')
    .map(([reference]) => `${cnpj} ${reference}`)
    .join();
  const [finished, setFinished] = useState(['']);
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs for each new file or CNPJ
  useEffect(() => void finish().then(() => setFinished((before) => [...before, batch])), [batch, files]);

  return {
    held,
    problem,
    finish,
    isBusy: !finished.includes(batch),
  };
};

/** What a form starts from. */
export type Opening = Saved & {
  /** The proposal that this one corrects. */
  readonly rejected?: Rejected | undefined;
  /** Which form this is, so that a rejected proposal can reopen in it. With `keepsState`, its state is sent too. */
  readonly origin?: { kind: string; item: string | undefined; keepsState: boolean } | undefined;
};

type Options<Form> = {
  saved: Opening;
  view: CompanyMandate | undefined;
  title: string;
  initial: () => Pick<Draft<Form>, 'form' | 'reason'> & Partial<Draft<Form>>;
  /** The company's name and CNPJ as typed, if it is not stored yet. */
  companyOf?: (form: Form) => { name: string; cnpj: string };
};

export const useProposal = <Form>({ saved, view, title, initial, companyOf }: Options<Form>) => {
  const companyIn = (form: Form) => view?.record ?? companyOf?.(form) ?? { name: '', cnpj: '' };
  const { rejected, origin } = saved;
  const earlier = rejected?.correction.form;
  const sent = origin?.keepsState && earlier?.kind === origin.kind ? earlier.content : undefined;
  const draft = useSavedDraft<Draft<Form>>(
    saved,
    () => (sent as Draft<Form> | undefined) ?? { proof: '', files: {}, ...initial() },
    ({ form }) => [title, companyIn(form).name].filter(Boolean).join(': '),
  );
  const { form, files } = draft.state;
  const cnpj = plainDocument(companyIn(form).cnpj);
  const [chosen, setChosen] = useState<ReadonlyMap<string, File>>(new Map());

  const documents = [
    ...(view?.documents ?? []),
    ...Object.entries(files).map(([reference, name]) => ({ sha256: reference.replace('sha256:', ''), name })),
  ];
  const [shown, show] = useState(Object.keys(files).at(-1));
  const document = documents.find(({ sha256 }) => `sha256:${sha256}` === shown);
  const paper = usePaper(
    document && {
      key: `sha256:${document.sha256}`,
      name: document.name,
      address: documentAddress(cnpj, document.sha256),
      file: chosen.get(`sha256:${document.sha256}`),
    },
  );

  // A typed value may come from any of the papers that were opened.
  const readings = useRef(new Map<string, Reading | undefined>()).current;
  if (paper.source && !paper.isLoading) readings.set(paper.source.key, paper.reading);

  const isMistaken = (reference: string): boolean => {
    const reading = readings.get(reference);
    return reading !== undefined && isOfAnotherCompany(reading, { ...companyIn(form), cnpj });
  };
  const held = [...chosen.keys()].filter((reference) => !readings.has(reference) || isMistaken(reference));
  const uploads = useUploads(cnpj, chosen, held);

  const attach = async (file: File): Promise<string> => {
    const reference = await referenceOf(file);
    setChosen((before) => new Map(before).set(reference, file));
    draft.update((state) => ({ files: { ...state.files, [reference]: file.name } }));
    show(reference);
    return reference;
  };
  const change = (edit: (form: Form) => Form): void => draft.update((state) => ({ form: edit(state.form) }));

  return {
    view,
    title,
    rejected,
    origin,
    draft,
    form,
    change,
    documents,
    uploads,
    attach,
    show,
    paper,
    isMistaken,
    /** The files that were attached to this proposal, each with its text once it has been opened. */
    attached: Object.entries(files).map(([reference, name]) => ({
      reference,
      name,
      reading: readings.get(reference),
    })),
    texts: [...readings.values()].flatMap((reading) => reading?.text ?? []),
  };
};

export type Proposal<Form> = ReturnType<typeof useProposal<Form>>;
