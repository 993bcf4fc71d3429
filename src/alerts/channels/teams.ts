import type { Channel } from './channel.ts';
import { hookOf, post, webhookChannel } from './post.ts';
import { headline, paragraphs } from './wording.ts';

const textBlock = (text: string, more: object = {}): object => ({
  type: 'TextBlock',
  text,
  wrap: true,
  ...more,
});

/**
 * Posts an adaptive card to a Microsoft Teams workflow ("when a webhook request is received"). Messages are
 * limited to 28 KB.
 */
export const teams: Channel = {
  ...webhookChannel,
  send: (deps, setting, notice) => {
    const title = textBlock(headline(notice), { size: 'Medium', weight: 'Bolder' });
    return post(deps, hookOf(deps, setting), {
      type: 'message',
      attachments: [
        {
          contentType: 'application/vnd.microsoft.card.adaptive',
          contentUrl: null,
          content: {
            $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
            type: 'AdaptiveCard',
            version: '1.4',
            body: [title, ...paragraphs(notice).map((text) => textBlock(text.slice(0, 800)))],
            actions: [{ type: 'Action.OpenUrl', title: 'Ver e assumir', url: notice.link }],
          },
        },
      ],
    });
  },
};
