import type { Channel } from './channel.ts';
import { hookOf, post, webhookChannel } from './post.ts';
import { headline, paragraphs } from './wording.ts';

/**
 * Escapes text for Slack, which parses `<…>` as links and mentions
 * (api.slack.com/reference/surfaces/formatting).
 */
const escaped = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/** Posts to a Slack incoming webhook. Block Kit allows 150 characters in a header and 3,000 in a section. */
export const slack: Channel = {
  ...webhookChannel,
  send: (deps, setting, notice) => {
    const title = headline(notice);
    // Truncate before appending the link, so that it stays intact, and never inside an escape sequence.
    const words = escaped(paragraphs(notice).join('\n\n')).slice(0, 2_500).replace(/&\w*$/, '');
    const text = `${words}\n\n<${notice.link}|Ver e assumir>`;
    return post(deps, hookOf(deps, setting), {
      text: escaped(title),
      blocks: [
        { type: 'header', text: { type: 'plain_text', text: title.slice(0, 150) } },
        { type: 'section', text: { type: 'mrkdwn', text } },
      ],
    });
  },
};
