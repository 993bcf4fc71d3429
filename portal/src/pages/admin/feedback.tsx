import { shortInstant } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { QueryResult } from '../../parts/query-result.tsx';
import { StateWord } from '../../parts/state.tsx';

/** Lists user feedback on pages and reports, newest first. */
export const Feedback = () => (
  <QueryResult to={useApiQuery('GET /v1/feedback', { query: { limit: 50 } })} waiting="Carregando opiniões">
    {({ items }) =>
      items.length === 0 ? (
        <p className="soft">
          Nenhuma opinião ainda. Qualquer pessoa pode enviar uma pelo menu sob o próprio nome.
        </p>
      ) : (
        <ul className="lines">
          {items.map(({ id, at, by, name, page, helpful, text }) => (
            <li key={id}>
              <StateWord tone={helpful ? 'good' : 'bad'}>{helpful ? 'Ajudou' : 'Não ajudou'}</StateWord>
              {text && <p>{text}</p>}
              <p className="faint">
                {name ?? by}, {shortInstant(at)}, em {page}
              </p>
            </li>
          ))}
        </ul>
      )
    }
  </QueryResult>
);
