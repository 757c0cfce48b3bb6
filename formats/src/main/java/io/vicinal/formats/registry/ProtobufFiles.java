package io.vicinal.formats.registry;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.type.CalendarPeriodProto;
import com.google.type.ColorProto;
import com.google.type.DateProto;
import com.google.type.DateTimeProto;
import com.google.type.DayOfWeekProto;
import com.google.type.DecimalProto;
import com.google.type.ExprProto;
import com.google.type.FractionProto;
import com.google.type.IntervalProto;
import com.google.type.LatLngProto;
import com.google.type.MoneyProto;
import com.google.type.MonthProto;
import com.google.type.PhoneNumberProto;
import com.google.type.PostalAddressProto;
import com.google.type.QuaternionProto;
import com.google.type.TimeOfDayProto;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.encoding.AvroBytes;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Builds Protobuf descriptors from the schemas of a registry. */
public final class ProtobufFiles {
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]+=*");

  /** What Confluent's serializers import without registering it. */
  private static final List<FileDescriptor> BUILT_IN =
      List.of(
          AnyProto.getDescriptor(),
          ApiProto.getDescriptor(),
          DescriptorProtos.getDescriptor(),
          DurationProto.getDescriptor(),
          EmptyProto.getDescriptor(),
          FieldMaskProto.getDescriptor(),
          SourceContextProto.getDescriptor(),
          StructProto.getDescriptor(),
          TimestampProto.getDescriptor(),
          TypeProto.getDescriptor(),
          WrappersProto.getDescriptor(),
          CalendarPeriodProto.getDescriptor(),
          ColorProto.getDescriptor(),
          DateProto.getDescriptor(),
          DateTimeProto.getDescriptor(),
          DayOfWeekProto.getDescriptor(),
          DecimalProto.getDescriptor(),
          ExprProto.getDescriptor(),
          FractionProto.getDescriptor(),
          IntervalProto.getDescriptor(),
          LatLngProto.getDescriptor(),
          MoneyProto.getDescriptor(),
          MonthProto.getDescriptor(),
          PhoneNumberProto.getDescriptor(),
          PostalAddressProto.getDescriptor(),
          QuaternionProto.getDescriptor(),
          TimeOfDayProto.getDescriptor());

  /** The same of Confluent's own. Its Python client has the decimal under a second name. */
  private static final List<Map.Entry<String, String>> CONFLUENT_TYPES =
      List.of(
          Map.entry(
              "confluent/type/decimal.proto",
              "message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"),
          Map.entry(
              "confluent/types/decimal.proto", "import public 'confluent/type/decimal.proto';"),
          Map.entry(
              "confluent/type/variant.proto",
              "message Variant { bytes metadata = 1; bytes value = 2; }"));

  private ProtobufFiles() {}

  /** Whether a schema is a descriptor in base64, and not the text of a file. */
  static boolean isSerialized(String schema) {
    return BASE64.matcher(schema).matches();
  }

  /** Parses a schema, which is a {@code .proto} text or a descriptor in base64. */
  public static FileDescriptorProto parse(String schema) {
    try {
      return isSerialized(schema)
          ? FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema))
          : ProtoParser.parse(schema);
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw noSchema(e);
    }
  }

  /** The last of some files, each of which comes under its name and behind its imports. */
  public static FileDescriptor link(Map<String, RegisteredSchema> schemas) {
    Map<String, FileDescriptor> files = new HashMap<>();
    BUILT_IN.forEach(file -> files.put(file.getName(), file));
    for (Map.Entry<String, String> type : CONFLUENT_TYPES) {
      String text = "syntax = 'proto3'; package confluent.type; " + type.getValue();
      files.put(type.getKey(), build(type.getKey(), parse(text), files));
    }
    FileDescriptor last = null;
    for (Map.Entry<String, RegisteredSchema> schema : schemas.entrySet()) {
      // A registered copy of a built-in file would define its types a second time.
      last = files.get(schema.getKey());
      if (last == null) {
        last = build(schema.getKey(), parse(schema.getValue().text()), files);
        files.put(schema.getKey(), last);
      }
    }
    return Objects.requireNonNull(last);
  }

  /**
   * The type that the message indexes of Confluent's wire format name, which are read from a
   * buffer: their number, then the place of a type in its file, of a type within that, and so on.
   * All are written as Avro's ints are. No index stands for the first type.
   */
  public static Descriptor messageType(FileDescriptor file, ByteBuffer frame) {
    if (file.getMessageTypes().isEmpty() && file.getPublicDependencies().size() == 1) {
      return messageType(file.getPublicDependencies().get(0), frame);
    }
    try {
      AvroBytes indexes = new AvroBytes(frame);
      int count = indexes.index(PlainValues.MAX_DEPTH);
      List<Descriptor> types = file.getMessageTypes();
      Descriptor type = types.get(count == 0 ? 0 : indexes.index(types.size()));
      for (int i = 1; i < count; i++) {
        type = type.getNestedTypes().get(indexes.index(type.getNestedTypes().size()));
      }
      frame.position(indexes.position());
      return type;
    } catch (VicinalException | IndexOutOfBoundsException e) {
      throw Refusal.of("message indexes that name no type; expected one of the Protobuf schema");
    }
  }

  /** An import that nobody has is taken as empty: it may define nothing but options. */
  private static FileDescriptor build(
      String name, FileDescriptorProto file, Map<String, FileDescriptor> known) {
    FileDescriptor[] imports =
        file.getDependencyList().stream()
            .map(path ->
                known.containsKey(path)
                    ? known.get(path)
                    : build(path, FileDescriptorProto.getDefaultInstance(), Map.of()))
            .toArray(FileDescriptor[]::new);
    try {
      return FileDescriptor.buildFrom(
          file.toBuilder().setName(name).clearService().clearExtension().build(), imports);
    } catch (DescriptorValidationException | RuntimeException e) {
      // The library has an error of its own, but also lets those of the JDK through.
      throw noSchema(e);
    }
  }

  private static VicinalException noSchema(Exception cause) {
    return Refusal.of("no Protobuf schema: " + cause.getMessage());
  }
}
