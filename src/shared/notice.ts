/**
 * A notice tells the user of something that cannot change a result. What can change one is put right, or stops the
 * work. Code decides by a notice's `code` and `data`, and never reads its `message`.
 */

import type { HarmlessBecause } from './wording/harmless.ts';

declare const defined: unique symbol;

/** Plain data, which survives a message to a worker thread. Only a function from `defineNotice` makes one. */
export type Notice<Data = unknown> = {
  readonly code: string;
  readonly data: Data;
  readonly message: string;
  readonly [defined]: true;
};

/** A notice as it is printed, returned in JSON or stored. */
export type NoticeText = string & { readonly [defined]: true };

export type OnNotice = (notice: Notice) => void;

type NoticeDefinition<Data> = {
  /** The top-level folder and a name, such as `load.type_widened`. */
  readonly code: `${string}.${string}`;
  readonly harmlessBecause: HarmlessBecause;
  readonly message: (data: Data) => string;
};

export const defineNotice =
  <Data = void>({ code, message }: NoticeDefinition<Data>) =>
  (data: Data): Notice<Data> =>
    ({ code, data, message: message(data) }) as Notice<Data>;

/** Says where a notice applies, or how grave it is, in front of its message. */
export const prefixNotice = (prefix: string, notice: Notice): Notice => ({
  ...notice,
  message: prefix + notice.message,
});

/** Returns the messages on one line. */
export const noticeText = (...notices: readonly Notice[]): NoticeText =>
  notices.map(({ message }) => message).join('; ') as NoticeText;

export const noticeTexts = (notices: readonly Notice[]): NoticeText[] =>
  notices.map((notice) => noticeText(notice));

/** Leaves out the notices that would print the same line as an earlier one. */
export const distinctNotices = <One extends { readonly message: string }>(notices: Iterable<One>): One[] => [
  ...new Map(Array.from(notices, (notice) => [notice.message, notice])).values(),
];

/** Returns a listener that prints each notice on a line of its own. */
export const printNotices =
  (stream: { readonly write: (text: string) => unknown }, prefix = ''): OnNotice =>
  ({ message }) =>
    void stream.write(`${prefix}${message}\n`);
