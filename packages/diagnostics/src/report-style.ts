/** The report's style sheet, which matches the console's look. */
export const reportStyle = `
:root {
  color-scheme: light dark;
  --card: light-dark(#fff, #161b1f);
  --line: light-dark(#e5e3dd, #283137);
  --soft: light-dark(#59636c, #9aa6ae);
  --sea: light-dark(#0a6772, #63c7d1);
}
.good { --ink: var(--sea); --pale: light-dark(#e7f2f2, #152b2f); }
.plain { --ink: var(--soft); --pale: var(--line); }
.warn { --ink: light-dark(#855400, #e9b95f); --pale: light-dark(#fcf2dc, #302816); }
.bad { --ink: light-dark(#b52f1c, #ff8f7d); --pale: light-dark(#fcece8, #34201d); }
* { box-sizing: border-box; margin: 0; padding: 0; }
body { background: light-dark(#f7f6f3, #0f1316); color: light-dark(#181e23, #e8ebed); font: 14px/1.45 Inter, system-ui, sans-serif; overflow-wrap: anywhere; }
main { display: grid; grid-template-columns: minmax(0, 1fr); gap: 16px; max-width: 1200px; margin: auto; padding: 32px 16px; }
h1 { margin: 6px 0; font-size: clamp(24px, 4vw, 36px); font-weight: 600; line-height: 1.15; letter-spacing: -0.02em; }
h2 { margin-bottom: 10px; font-size: 14px; font-weight: 600; }
small, dt, th, time, .soft, .lead, .lanes { color: var(--soft); font-size: 12.5px; font-weight: 400; }
.lead { font-size: 17px; }
.card { padding: 16px 18px; border: 1px solid var(--line); border-radius: 10px; background: var(--card); }
.figures { display: flex; flex-wrap: wrap; gap: 12px 44px; }
dd { font-size: 20px; font-weight: 600; }
dd.bad { color: var(--ink); }
.sign { display: inline-block; width: 9px; height: 9px; margin-right: 4px; border-radius: 50%; background: var(--ink); }
.sign.bad { border-radius: 2px; }
.sign.warn { border-radius: 0; clip-path: polygon(50% 0, 100% 100%, 0 100%); }
.lanes { display: grid; grid-template-columns: 72px minmax(0, 1fr); align-items: center; gap: 4px 0; }
.ticks { display: flex; }
.ticks span { flex: 1; overflow: hidden; padding-left: 4px; border-left: 1px solid var(--line); white-space: nowrap; }
.lane { position: relative; height: 24px; background: linear-gradient(var(--line), var(--line)) center / 100% 2px no-repeat; }
.lane a { position: absolute; color: var(--ink); text-decoration: none; }
.span { min-width: 3px; overflow: hidden; border-left: 2px solid; border-radius: 3px; background: var(--pale); line-height: 24px; text-indent: 5px; white-space: nowrap; }
.mark { top: 7px; width: 10px; height: 10px; margin-left: -5px; border: 1px solid var(--card); border-radius: 50%; background: var(--ink); }
table { width: 100%; border-collapse: collapse; }
th, td { padding: 6px 12px 6px 0; text-align: left; vertical-align: top; }
td, ol { border-top: 1px solid var(--line); }
td, time { font-variant-numeric: tabular-nums; }
ol { padding: 6px 0; list-style: none; }
li:target { background: light-dark(#e7f2f2, #152b2f); }
li:first-child:not(:last-child) bdi { font-weight: 600; }
.step { display: flex; flex-wrap: wrap; align-items: baseline; gap: 0 14px; min-height: 26px; padding: 3px 0; }
summary { cursor: pointer; }
summary:hover bdi { text-decoration: underline; }
.what { flex: 1 1 200px; padding-left: calc(var(--depth) * 18px); }
details p { margin: 0 0 4px 96px; color: var(--soft); }
`
