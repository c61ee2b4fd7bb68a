// Asks for the token of an agent that requires one.

import { hasToken, useToken } from './agent.js';
import { plain } from './dom.js';

const [dialog, field, refusal] = ['token', 'token-text', 'token-refused'].map((id) => document.getElementById(id));

/** What a chat or a word processor adds: invisible characters anywhere, and quotes at both ends. */
const DECORATION = /\p{Cf}|^[\s\p{Cf}\p{Quotation_Mark}`]+|[\s\p{Cf}\p{Quotation_Mark}`]+$/gu;

/** A browser refuses to send most other characters in a header. */
const SENDABLE = /^[ -~]+$/;

/**
 * Resolves once the user has entered a token that can be sent.
 *
 * @param reason why the agent has refused the last request
 */
export async function askForToken(reason) {
  let problem = hasToken() ? plain(`The agent rejected this token. ${reason}`) : '';
  for (;;) {
    const entered = await prompt(problem);
    const token = entered.replace(DECORATION, '');
    if (SENDABLE.test(token)) {
      useToken(token);
      return;
    }
    if (entered) {
      problem = 'This text has characters that no token has. Copy the token again.';
    }
  }
}

/** Resolves to the text, which is empty if the user pressed Escape. */
function prompt(problem) {
  refusal.textContent = problem;
  refusal.hidden = !problem;
  dialog.returnValue = '';
  dialog.showModal();
  return new Promise((resolve) => {
    const onClose = () => {
      resolve(dialog.returnValue ? field.value : '');
      field.value = '';
    };
    dialog.addEventListener('close', onClose, { once: true });
  });
}
