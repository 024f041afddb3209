/** The imports that Confluent's registry has built in, and omits from a schema's references. */
import { create, type DescFile } from '@bufbuild/protobuf'
import * as wkt from '@bufbuild/protobuf/wkt'

const wellKnown = [
  wkt.file_google_protobuf_any,
  wkt.file_google_protobuf_api,
  wkt.file_google_protobuf_descriptor,
  wkt.file_google_protobuf_duration,
  wkt.file_google_protobuf_empty,
  wkt.file_google_protobuf_field_mask,
  wkt.file_google_protobuf_source_context,
  wkt.file_google_protobuf_struct,
  wkt.file_google_protobuf_timestamp,
  wkt.file_google_protobuf_type,
  wkt.file_google_protobuf_wrappers,
]

const { BYTES, DOUBLE, FLOAT, INT32, INT64, STRING, UINT32 } = wkt.FieldDescriptorProto_Type
const { REPEATED } = wkt.FieldDescriptorProto_Label

/** Declares fields of one type. `names` are separated by spaces. */
const fields = (type: wkt.FieldDescriptorProto_Type | string, names: string, more = {}) =>
  names
    .split(' ')
    .map(name => ({ name, ...(typeof type === 'string' ? { typeName: type } : { type }), ...more }))

/** Declares a message. Every built-in message here numbers its fields consecutively from 1. */
const message = (name: string, ...groups: readonly ReturnType<typeof fields>[]) => ({
  name,
  field: groups.flat().map((field, index) => ({ ...field, number: index + 1 })),
})

const messageFile = (...declaration: Parameters<typeof message>) => ({
  messageType: [message(...declaration)],
})

const enumFile = (name: string, values: string) => ({
  enumType: [{ name, value: values.split(' ').map((each, number) => ({ name: each, number })) }],
})

const inOneof = { oneofIndex: 0 }

export const metaPath = 'confluent/meta.proto'

const metaFile = {
  dependency: ['google/protobuf/descriptor.proto'],
  messageType: [
    {
      ...message(
        'Meta',
        fields(STRING, 'doc'),
        fields('ParamsEntry', 'params', { label: REPEATED }),
        fields(STRING, 'tags', { label: REPEATED }),
        fields('Rule', 'rules', { label: REPEATED }),
      ),
      nestedType: [
        { ...message('ParamsEntry', fields(STRING, 'key value')), options: { mapEntry: true } },
      ],
    },
    message('Rule', fields(STRING, 'name doc expr sql')),
  ],
  extension: Object.entries({
    file_meta: 'File',
    message_meta: 'Message',
    field_meta: 'Field',
    enum_meta: 'Enum',
    enum_value_meta: 'EnumValue',
  }).flatMap(([name, kind]) =>
    fields('Meta', name, { number: 1088, extendee: `.google.protobuf.${kind}Options` }),
  ),
}

const commonTypes = new Map(
  Object.entries({
    [metaPath]: metaFile,
    'confluent/type/decimal.proto': messageFile(
      'Decimal',
      fields(BYTES, 'value'),
      fields(UINT32, 'precision'),
      fields(INT32, 'scale'),
    ),
    'confluent/type/variant.proto': messageFile('Variant', fields(BYTES, 'metadata value')),
    // Several of Confluent's clients also ship the type under this path.
    'confluent/types/decimal.proto': {
      dependency: ['confluent/type/decimal.proto'],
      publicDependency: [0],
    },
    'google/type/calendar_period.proto': enumFile(
      'CalendarPeriod',
      'CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR',
    ),
    'google/type/color.proto': {
      dependency: ['google/protobuf/wrappers.proto'],
      ...messageFile(
        'Color',
        fields(FLOAT, 'red green blue'),
        fields('.google.protobuf.FloatValue', 'alpha'),
      ),
    },
    'google/type/date.proto': messageFile('Date', fields(INT32, 'year month day')),
    'google/type/datetime.proto': {
      dependency: ['google/protobuf/duration.proto'],
      messageType: [
        {
          ...message(
            'DateTime',
            fields(INT32, 'year month day hours minutes seconds nanos'),
            fields('.google.protobuf.Duration', 'utc_offset', inOneof),
            fields('TimeZone', 'time_zone', inOneof),
          ),
          oneofDecl: [{ name: 'time_offset' }],
        },
        message('TimeZone', fields(STRING, 'id version')),
      ],
    },
    'google/type/dayofweek.proto': enumFile(
      'DayOfWeek',
      'DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY',
    ),
    'google/type/decimal.proto': messageFile('Decimal', fields(STRING, 'value')),
    'google/type/expr.proto': messageFile(
      'Expr',
      fields(STRING, 'expression title description location'),
    ),
    'google/type/fraction.proto': messageFile('Fraction', fields(INT64, 'numerator denominator')),
    'google/type/interval.proto': {
      dependency: ['google/protobuf/timestamp.proto'],
      ...messageFile('Interval', fields('.google.protobuf.Timestamp', 'start_time end_time')),
    },
    'google/type/latlng.proto': messageFile('LatLng', fields(DOUBLE, 'latitude longitude')),
    'google/type/localized_text.proto': messageFile(
      'LocalizedText',
      fields(STRING, 'text language_code'),
    ),
    'google/type/money.proto': messageFile(
      'Money',
      fields(STRING, 'currency_code'),
      fields(INT64, 'units'),
      fields(INT32, 'nanos'),
    ),
    'google/type/month.proto': enumFile(
      'Month',
      'MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE ' +
        'JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER',
    ),
    'google/type/phone_number.proto': {
      messageType: [
        {
          ...message(
            'PhoneNumber',
            fields(STRING, 'e164_number', inOneof),
            fields('ShortCode', 'short_code', inOneof),
            fields(STRING, 'extension'),
          ),
          oneofDecl: [{ name: 'kind' }],
          nestedType: [message('ShortCode', fields(STRING, 'region_code number'))],
        },
      ],
    },
    'google/type/postal_address.proto': messageFile(
      'PostalAddress',
      fields(INT32, 'revision'),
      fields(STRING, 'region_code language_code postal_code sorting_code'),
      fields(STRING, 'administrative_area locality sublocality'),
      fields(STRING, 'address_lines recipients', { label: REPEATED }),
      fields(STRING, 'organization'),
    ),
    'google/type/quaternion.proto': messageFile('Quaternion', fields(DOUBLE, 'x y z w')),
    'google/type/timeofday.proto': messageFile(
      'TimeOfDay',
      fields(INT32, 'hours minutes seconds nanos'),
    ),
  }),
)

/** All schemas share the standard files, because a copy of descriptor.proto uses 200 KB. */
export const sharedFile = (proto: wkt.FileDescriptorProto): DescFile | undefined =>
  wellKnown.find(file => file.proto === proto)

/** The caller may modify the descriptor unless it belongs to a shared file. */
export function builtInFile(name: string): wkt.FileDescriptorProto | undefined {
  const standard = wellKnown.find(file => file.proto.name === name)
  if (standard !== undefined) return standard.proto
  const types = commonTypes.get(name)
  if (types === undefined) return undefined
  const header = { name, package: name.split('/').slice(0, -1).join('.'), syntax: 'proto3' }
  return create(wkt.FileDescriptorProtoSchema, { ...header, ...types })
}
