/**
 * Names the settings that can keep this process from reaching the other side of a join. The system of that side is unknown. The text is
 * shown on the guest, which is therefore "this machine".
 */
export function describeSettings(unreached: 'host' | 'guest'): string {
  const [caller, called] = unreached === 'host' ? ['this machine', 'the host'] : ['the host', 'this machine'];
  const firewall = `If ${called} runs Windows or macOS, its firewall must allow Node.js.`;
  return process.platform === 'darwin'
    ? `${firewall} On ${caller}, allow the terminal or editor in System Settings > Privacy & Security > Local Network.`
    : firewall;
}
