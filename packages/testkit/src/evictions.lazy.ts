/** Removing a group's members. The built package loads this on first use. */
export { removeMembers } from './cluster/remove-members.ts'
