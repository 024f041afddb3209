import type { GroupCoordinator } from '@trimaran/coordinator'

export const isShareGroup = (coordinator: GroupCoordinator | null, groupId: string): boolean =>
  coordinator?.summaryOf(groupId)?.type === 'share'
