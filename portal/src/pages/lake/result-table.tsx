import type { LakeAnswer } from '../../../../src/client/openapi.ts';
import { cellText, isNumeric, typeWords } from './cells.ts';

/** Maximum number of rows rendered, because more are slow to lay out. A report gives the full result. */
const maxShown = 500;

export const ResultTable = ({
  answer: { columns, rows, timeZone, hiddenColumns },
  label = 'Resultado da consulta',
}: {
  answer: LakeAnswer;
  label?: string;
}) => (
  // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reachable
  <section className="result" aria-label={label} tabIndex={0}>
    <table className="grid">
      <thead>
        <tr>
          {columns.map(({ name, type }) => (
            <th
              key={name}
              scope="col"
              title={typeWords(type)}
              className={isNumeric(type) ? 'number' : undefined}
            >
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.slice(0, maxShown).map((row, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: result rows have no id and are never reordered
          <tr key={index}>
            {columns.map(({ name, type }, at) => (
              <td key={name} className={isNumeric(type) ? 'number' : undefined}>
                <span className={row[at] === null ? 'faint' : undefined}>
                  {cellText(row[at], { name, type, isHidden: hiddenColumns?.includes(at) }, timeZone)}
                </span>
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
    {rows.length > maxShown && <p className="faint">Mostradas as primeiras {maxShown} linhas.</p>}
  </section>
);
