import { useApiQuery } from '../api-query.ts';
import { Notice } from '../notice.tsx';
import { ProblemNotice } from '../problem-notice.tsx';
import './signed-pdf.css';

/** Shows how the text of an order's signed PDF differs from its contract. */
export const TextDifferences = (path: { orderKey: string; sha256: string }) => {
  const { data, error, refetch } = useApiQuery(
    'GET /v1/orders/{orderKey}/signed-documents/{sha256}/comparison',
    { path },
  );
  if (error) return <ProblemNotice problem={error} retry={refetch} />;
  if (!data) return <p role="status">Comparando os textos…</p>;

  const { comparable, pages, differences } = data;
  if (!comparable)
    return (
      <Notice tone="warn" title="Um dos arquivos não tem texto legível. Compare-os página por página." />
    );

  // A platform prints the same line on every page. Listing it once keeps a real change from being overlooked.
  const groups = Map.groupBy(differences, ({ removed, added }, index) =>
    removed === '' && added.length > 20 ? added : index,
  );
  return (
    <div>
      <strong>{differences.length === 0 ? 'O texto é igual ao do contrato.' : 'Diferenças no texto'}</strong>
      {pages && pages.contract !== pages.signed && (
        <p>
          Páginas: {pages.contract} no contrato, {pages.signed} no documento assinado.
        </p>
      )}
      <ul className="pdf-differences">
        {[...groups].map(([key, same]) => {
          const { before, removed, added, after } = same[0] ?? {};
          return (
            <li key={key}>
              <small>
                {removed ? (added ? 'Trocado' : 'Retirado') : 'Acrescentado'} · página{' '}
                {same.map(({ page }) => page).join(', ')}
              </small>
              <p>
                {before} {removed && <del>{removed}</del>} {added && <ins>{added}</ins>} {after}
              </p>
            </li>
          );
        })}
      </ul>
    </div>
  );
};
