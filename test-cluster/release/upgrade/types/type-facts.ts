/** Queries about one type or symbol. They use TypeScript 5, because 7 has no stable API. */
import ts from 'typescript-5'

export const isOptional = (member: ts.Symbol): boolean =>
  (member.flags & ts.SymbolFlags.Optional) !== 0

const isPrivate = ({ name, valueDeclaration }: ts.Symbol): boolean =>
  name.startsWith('#') ||
  (valueDeclaration !== undefined &&
    (ts.getCombinedModifierFlags(valueDeclaration) & ts.ModifierFlags.Private) !== 0)

/** A program cannot implement a class that has private members. It can only pass an instance on. */
export const isNominal = (type: ts.Type): boolean => type.getProperties().some(isPrivate)

/** Keys that are symbols lose their ID, which differs between two copies of a declaration. */
export const membersOf = (type: ts.Type): Map<string, ts.Symbol> =>
  new Map(
    type
      .getProperties()
      .filter(member => !isPrivate(member) && (member.flags & ts.SymbolFlags.Prototype) === 0)
      .map(member => [member.name.replace(/^__@(\w+).*/, '[$1]'), member]),
  )

export const variantsOf = (type: ts.Type): readonly ts.Type[] => {
  if (type.flags & ts.TypeFlags.Never) return []
  return type.isUnion() ? type.types : [type]
}

export const isObject = (type: ts.Type): boolean =>
  type.isIntersection() ? type.types.some(isObject) : (type.flags & ts.TypeFlags.Object) !== 0

/** Reduces a branded primitive, such as `string & { brand: 'uuid' }`, to the primitive. */
export const withoutBrand = (type: ts.Type): ts.Type =>
  (type.isIntersection() &&
    type.types.find(({ flags }) => flags & (ts.TypeFlags.StringLike | ts.TypeFlags.NumberLike))) ||
  type

/** Removes the suffix that the bundler adds to avoid collisions. */
const sourceName = (name: string): string => name.replace(/\$\d+$/, '')

/** Returns the class, interface or type alias that directly declares a member, if there is one. */
export function ownerOf(member: ts.Symbol): string | undefined {
  const parent = member.declarations?.[0]?.parent
  if (parent === undefined) return undefined
  const owner = ts.isTypeLiteralNode(parent) ? parent.parent : parent
  const isNamed =
    ts.isClassDeclaration(owner) ||
    ts.isInterfaceDeclaration(owner) ||
    ts.isTypeAliasDeclaration(owner)
  return isNamed && owner.name !== undefined ? sourceName(owner.name.text) : undefined
}

const parameterDeclarations = (signature: ts.Signature): ts.ParameterDeclaration[] =>
  signature.parameters.flatMap(({ valueDeclaration: node }) =>
    node !== undefined && ts.isParameter(node) ? [node] : [],
  )

export const hasRestParameter = (signature: ts.Signature): boolean =>
  parameterDeclarations(signature).some(({ dotDotDotToken }) => dotDotDotToken !== undefined)

export const requiredParameterCount = (signature: ts.Signature): number =>
  parameterDeclarations(signature).filter(node => !node.questionToken && !node.dotDotDotToken)
    .length
