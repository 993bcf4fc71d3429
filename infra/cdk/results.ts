/**
 * The EventBridge `source` of order result events. Their `detail-type` is the `type` of the result message.
 */
export const eventSource = 'lastro';

/** Returns the EventBridge pattern that matches the order results of one bank department (area). */
export const resultsOf = (area: string) => ({ source: [eventSource], detail: { areaId: [area] } });
