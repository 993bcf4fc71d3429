import { Link, useNavigate } from '@tanstack/react-router';
import { useAction } from '../../parts/action.ts';
import { useArea } from '../../parts/areas.ts';
import { refuse } from '../../parts/checks.ts';
import { fieldsOf, Violations } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { FormErrors } from '../../parts/form-errors.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { useDraft } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import { AreaField } from '../new-order/area-field.tsx';
import { Part, PowerField, SignatureFields } from '../new-order/fields.tsx';
import { emptyOrder, filledIn, type NewOrderState } from '../new-order/form.ts';
import { useChecks } from './checks.ts';
import { Rows } from './rows.tsx';
import {
  emptyRow,
  isFilled,
  maxRows,
  ordersOf,
  type Row,
  repetitions,
  violationsOf,
  withSheet,
} from './sheet.ts';
import { useSource } from './source.ts';
import { SummaryPanel } from './summary-panel.tsx';
import './order-sheet.css';

type Sheet = {
  readonly common: NewOrderState;
  readonly rows: readonly Row[];
  /**
   * Number of imported rows that were dropped because the batch would exceed its maximum number of orders.
   */
  readonly excess?: number;
};

const emptySheet: Sheet = { common: emptyOrder(''), rows: [emptyRow(1)] };

/** The bulk order page: rows are pasted or uploaded, simulated, corrected in place, and created together. */
export const OrderSheetPage = () => {
  const { call } = useDesk();
  const navigate = useNavigate();
  const { state, setState, forget } = useDraft('planilha', () => emptySheet);
  const { areas, areaId, standards } = useArea(state.common.areaId);
  const common = filledIn({ ...state.common, areaId }, standards.data, undefined);
  const change = (part: Partial<Sheet>): void => setState({ ...state, common, ...part });
  const rows = state.rows.filter(isFilled);
  const orders = ordersOf(rows, common, standards.data);
  const isReady = common.platform !== '' && common.signatureMethod !== '';
  const { found, error, retry } = useChecks(isReady ? orders : []);
  const repeats = repetitions(orders).map((at) => rows[at]?.id);
  const repeated = found.filter((row, at) => row?.same || repeats[at] !== undefined).length;
  const reader = useSource((sheet, origin) => {
    const { rows: all, leftOut } = withSheet(state.rows, sheet, origin);
    change({ rows: all, excess: leftOut });
  });
  const create = useAction(async () => {
    refuse(violationsOf(orders));
    await call('POST /v1/orders/batch', { body: { orders: orders.map((order) => order.body) } });
    forget();
    await navigate({ to: '/ordens', search: { visao: 'minhas' } });
  });
  const set = (part: Partial<NewOrderState>): void => change({ common: { ...common, ...part } });
  const fields = { state: common, standards: standards.data, change: set, field: fieldsOf(common, set) };
  return (
    <Form send={create.run}>
      <Violations value={violationsOf(found)}>
        <Page
          title="Ordens de uma planilha"
          above={<Link to="/ordens/nova">Nova ordem</Link>}
          actions={<AreaField {...fields} areas={areas} />}
          panel={<SummaryPanel found={found} many={rows.length} repeated={repeated} create={create} />}
        >
          <FormErrors problem={create.problem} />
          {standards.error && <ProblemNotice problem={standards.error} retry={standards.refetch} />}
          <Part title="Em todas">
            <PowerField {...fields} />
            <SignatureFields {...fields} />
          </Part>
          {Boolean(state.excess) && (
            <Notice
              tone="warn"
              title={`São no máximo ${maxRows} ordens por vez: as últimas ${state.excess} ficaram de fora.`}
            />
          )}
          {error && <ProblemNotice problem={error} retry={retry} />}
          <Rows
            rows={state.rows}
            found={isReady ? found : null}
            powers={standards.data?.powers ?? []}
            change={(changed) => change({ rows: changed })}
            repeats={repeats}
            reader={reader}
          />
        </Page>
      </Violations>
    </Form>
  );
};
