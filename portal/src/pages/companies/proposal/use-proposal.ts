import { useEffect, useRef, useState } from 'react';
import type { CompanyMandate } from '../../../../../src/client/openapi.ts';
import type { ApiProblem } from '../../../api/problem.ts';
import { plainDocument } from '../../../format.ts';
import { isCnpj } from '../../../parts/paper/suggestions.ts';
import type { PaperText } from '../../../parts/paper/text.ts';
import { usePaper } from '../../../parts/paper/use-paper.ts';
import { type Saved, useSavedDraft } from '../../../session/saved-drafts.tsx';
import { useDesk } from '../../../session/session.tsx';
import { documentAddress } from '../links.tsx';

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

/** Stores the chosen files as soon as the company's CNPJ is known, which is often read from one of them. */
const useUploads = (cnpj: string) => {
  const { call } = useDesk();
  const [files, setFiles] = useState<ReadonlyMap<string, File>>(new Map());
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
  const finish = async (): Promise<void> => {
    if (isCnpj(cnpj)) await Promise.all([...files].map(([reference, file]) => upload(reference, file)));
  };

  const [storedFor, setStoredFor] = useState<{ cnpj: string; files: typeof files }>();
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs for each new file or CNPJ
  useEffect(() => void finish().then(() => setStoredFor({ cnpj, files })), [cnpj, files]);

  return {
    files,
    problem,
    finish,
    isBusy: files.size > 0 && (storedFor?.cnpj !== cnpj || storedFor.files !== files),
    add: (reference: string, file: File) => setFiles((before) => new Map(before).set(reference, file)),
  };
};

type Options<Form> = {
  saved: Saved;
  view: CompanyMandate | undefined;
  title: string;
  initial: () => Pick<Draft<Form>, 'form' | 'reason'> & Partial<Draft<Form>>;
  /** The company's name and CNPJ as typed, if it is not stored yet. */
  companyOf?: (form: Form) => { name: string; cnpj: string };
};

export const useProposal = <Form>({ saved, view, title, initial, companyOf }: Options<Form>) => {
  const companyIn = (form: Form) => view?.record ?? companyOf?.(form) ?? { name: '', cnpj: '' };
  const draft = useSavedDraft<Draft<Form>>(
    saved,
    () => ({ proof: '', files: {}, ...initial() }),
    ({ form }) => [title, companyIn(form).name].filter(Boolean).join(': '),
  );
  const { form, files } = draft.state;
  const cnpj = plainDocument(companyIn(form).cnpj);
  const uploads = useUploads(cnpj);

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
      file: uploads.files.get(`sha256:${document.sha256}`),
    },
  );

  // A typed value may come from any of the papers that were opened.
  const texts = useRef(new Map<string, PaperText>()).current;
  if (paper.source && paper.reading) texts.set(paper.source.key, paper.reading.text);

  const attach = async (file: File): Promise<string> => {
    const reference = await referenceOf(file);
    uploads.add(reference, file);
    draft.update((state) => ({ files: { ...state.files, [reference]: file.name } }));
    show(reference);
    return reference;
  };
  const change = (edit: (form: Form) => Form): void => draft.update((state) => ({ form: edit(state.form) }));

  return {
    view,
    title,
    draft,
    form,
    change,
    documents,
    uploads,
    attach,
    show,
    paper,
    texts: [...texts.values()],
  };
};

export type Proposal<Form> = ReturnType<typeof useProposal<Form>>;
