package io.vicinal.formats.registry;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.vicinal.formats.value.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Handles the option {@code (confluent.field_meta).tags}, which protobuf-java keeps as unknown
 * fields.
 */
final class ProtobufTags {
  private static final int FIELD_META = 1088;
  private static final int TAGS = 3;

  private ProtobufTags() {}

  /** Gives the name and the tags of every field of some types, nested ones too. */
  static void forEach(List<DescriptorProto> types, BiConsumer<String, List<?>> tagged) {
    for (DescriptorProto type : types) {
      for (FieldDescriptorProto field : type.getFieldList()) {
        tagged.accept(field.getName(), of(field.getOptions()));
      }
      forEach(type.getNestedTypeList(), tagged);
    }
  }

  static void add(FieldOptions.Builder options, String tag) {
    ByteString meta = field(TAGS, ByteString.copyFromUtf8(tag)).toByteString();
    options.mergeUnknownFields(field(FIELD_META, meta));
  }

  private static List<String> of(FieldOptions options) {
    List<String> tags = new ArrayList<>();
    for (ByteString meta :
        options.getUnknownFields().getField(FIELD_META).getLengthDelimitedList()) {
      try {
        UnknownFieldSet.parseFrom(meta)
            .getField(TAGS)
            .getLengthDelimitedList()
            .forEach(tag -> tags.add(tag.toStringUtf8()));
      } catch (InvalidProtocolBufferException e) {
        throw Refusal.of("no Protobuf schema: option confluent.field_meta: " + e.getMessage());
      }
    }
    return tags;
  }

  private static UnknownFieldSet field(int number, ByteString value) {
    return UnknownFieldSet.newBuilder().mergeLengthDelimitedField(number, value).build();
  }
}
