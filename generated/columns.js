// packages/cli/src/scripts/admin/columns.ts
const columns = (widths, cells) => cells.map((cell, at) => String(cell).padEnd(widths[at] ?? 0)).join(" ");
const widthsFor = (least, rows) => least.map((width, at) => width === 0 ? 0 : rows.reduce((most, row) => Math.max(most, String(row[at]).length), width));
function tabbedTable(rows) {
	const widths = widthsFor(rows[0]?.map(() => 1) ?? [], rows);
	return rows.map((row) => row.map((cell, at) => `${String(cell).padEnd(widths[at] ?? 0)}\t`).join("")).join("\n");
}
export { columns, tabbedTable, widthsFor };

//# sourceMappingURL=columns.js.map