import { Link } from '@tanstack/react-router';
import type { CompanyMandate, MandateRepresentative } from '../../../../src/client/openapi.ts';
import { isErasedSeat } from '../../../../src/shared/wording/erased-seat.ts';
import { grantLimitWords, instrumentName, type Names } from '../../../../src/shared/wording/mandates.ts';
import { count, document } from '../../format.ts';
import { Section } from '../../parts/section.tsx';
import { Table } from '../../parts/table.tsx';
import { upperFirst } from '../../words/words.ts';
import { EntryTerm } from './entry-state.tsx';
import { CompanyLink } from './links.tsx';
import { entryKey } from './proposal/entry-key.ts';
import { FormLink } from './proposal/links.tsx';
import { limitWords, roleWords } from './words/entries.ts';

type Props = { view: CompanyMandate; names: Names };
type Post = { entry: MandateRepresentative; index: number };

/** Links to a person's page. The CPF goes in the browser's history state, so that it stays out of the URL. */
export const PersonLink = ({ cpf, name }: { cpf: string; name: string }) =>
  isErasedSeat(cpf) ? (
    name
  ) : (
    <Link to="/empresas/pessoa" state={{ person: { cpf, name } }}>
      {name}
    </Link>
  );

const isOver = ({ states }: CompanyMandate, { index }: Post): boolean =>
  ['revoked', 'expired'].includes(states.people[index]?.state ?? '');

/** One of a person's roles, with the paper that it comes from. */
const PostLine = ({ view, names, post: { entry, index } }: Props & { post: Post }) => {
  const { cnpj, instruments } = view.record;
  const paper = instruments?.find(({ id }) => id === entry.instrument);
  const limits = [...grantLimitWords(paper ?? {}, names), ...limitWords(entry, names)];
  const state = view.states.people[index];

  return (
    <li>
      <div>
        <p>{upperFirst(roleWords(entry))}</p>
        <small>{upperFirst([...(paper ? [instrumentName(paper)] : []), ...limits].join(' · '))}</small>
      </div>
      <div>
        <EntryTerm state={state} />
        {state?.state !== 'revoked' && (
          <div className="entry-actions">
            {paper?.kind === 'procuracao' && (
              <FormLink
                cnpj={cnpj}
                form="renovacao"
                item={paper.id}
                subject={`${instrumentName(paper)} (${entry.name})`}
              />
            )}
            <FormLink
              cnpj={cnpj}
              form="substituicao"
              item={entryKey(entry, index)}
              subject={`${entry.name} (${entry.role})`}
            />
          </div>
        )}
      </div>
    </li>
  );
};

const PersonCell = ({ view, posts }: { view: CompanyMandate; posts: readonly Post[] }) => {
  const current = posts.findLast((post) => !isOver(view, post));
  const { entry, index } = (current ?? posts.at(-1)) as Post;
  const { name, cpf, cnpj = '' } = entry;

  return (
    <>
      {cpf ? <PersonLink cpf={cpf} name={name} /> : <CompanyLink cnpj={cnpj} name={name} />}
      <small>{document(cpf ?? cnpj)}</small>
      {current && (
        <FormLink cnpj={view.record.cnpj} form="saida" item={entryKey(entry, index)} subject={name} />
      )}
    </>
  );
};

const PeopleTable = ({ label, people, ...props }: Props & { label: string; people: readonly Post[][] }) => (
  <Table
    label={label}
    items={people}
    keyOf={([first]) => first?.index ?? 0}
    className="mandate stacked posts"
    empty="Ninguém tem mandato em vigor."
    columns={[
      { name: 'Nome', of: (posts) => <PersonCell view={props.view} posts={posts} /> },
      {
        name: 'Cargos e documentos',
        of: (posts) => (
          <ul>
            {posts.map((post) => (
              <PostLine key={post.index} {...props} post={post} />
            ))}
          </ul>
        ),
      },
    ]}
  />
);

/** Lists each person once, with their papers beneath. What has ended is folded away. */
export const CompanyPeople = (props: Props) => {
  const { view } = props;
  const posts = (view.record.people ?? []).map((entry, index) => ({ entry, index }));
  const byPerson = (some: readonly Post[]): Post[][] => [
    ...Map.groupBy(some, ({ entry }) => entry.cpf ?? entry.cnpj).values(),
  ];
  const ended = posts.filter((post) => isOver(view, post));

  return (
    <Section title="Pessoas">
      <PeopleTable
        {...props}
        label="Pessoas"
        people={byPerson(posts.filter((post) => !isOver(view, post)))}
      />
      {ended.length > 0 && (
        <details className="fold">
          <summary>Mandatos encerrados ({count(ended.length)})</summary>
          <PeopleTable {...props} label="Mandatos encerrados" people={byPerson(ended)} />
        </details>
      )}
    </Section>
  );
};
