package io.vicinal.protocol.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ChangeType;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ElementType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ExampleStrategy;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.ListType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.OffsetUnit;
import io.vicinal.api.Precision;
import io.vicinal.api.Projection;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchExplanation.Source;
import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.SearchMode;
import io.vicinal.api.ShardOutcome;
import io.vicinal.api.Storage;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tells Jackson how to write the api's value types: types and modes by name, projections as fields.
 */
final class ValueTypesModule extends SimpleModule {
  private static final long serialVersionUID = 1L;

  ValueTypesModule() {
    super("vicinal");
    setDeserializers(new Deserializers());
    addSerializer(
        NamedConstant.class,
        new NameSerializer<>(constant -> TypeNames.ofConstant((Enum<?>) constant)));
    constants(Metric.class);
    constants(Scheme.class);
    constants(Storage.class);
    constants(IndexType.class);
    constants(Precision.class);
    constants(IdType.class);
    constants(SearchMode.class);
    constants(MatchQuery.Operator.class);
    constants(OffsetUnit.class);
    constants(ReadLevel.class);
    constants(ShardOutcome.class);
    constants(Way.class);
    constants(Source.class);
    constants(ExampleStrategy.class);
    constants(CommitMode.class);
    constants(ChangeType.class);
    constants(ElementType.class);
    addSerializer(AttributeType.class, new NameSerializer<>(TypeNames::of));
    addDeserializer(AttributeType.class, new AttributeTypeDeserializer());
    addSerializer(ScalarType.class, new NameSerializer<>(TypeNames::of));
    addSerializer(ListType.class, new NameSerializer<>(TypeNames::of));
    addSerializer(RecordId.class, new IdSerializer());
    addDeserializer(RecordId.class, new IdDeserializer());
    addDeserializer(JsonNode.class, new SharedNodes());
    addSerializer(Projection.class, new ProjectionSerializer());
    addDeserializer(Projection.class, new ProjectionDeserializer());
  }

  private <E extends Enum<E>> void constants(Class<E> type) {
    addSerializer(type, new NameSerializer<>(TypeNames::ofConstant));
    addDeserializer(type, new ConstantDeserializer<>(type));
  }

  private static VicinalException refused(
      JsonParser parser, DeserializationContext context, String expected) throws IOException {
    String found = Json.show(context.readTree(parser));
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, found + "; expected " + expected);
  }

  /** Reads each enum that is a {@link NamedConstant}, beside the types that are added by class. */
  private static final class Deserializers extends SimpleDeserializers {
    private static final long serialVersionUID = 1L;

    @Override
    @SuppressWarnings({"unchecked", "rawtypes"}) // Jackson passes an enum as Class<?>.
    public JsonDeserializer<?> findEnumDeserializer(
        Class<?> type, DeserializationConfig config, BeanDescription description)
        throws JsonMappingException {
      return NamedConstant.class.isAssignableFrom(type)
          ? new ConstantDeserializer((Class) type)
          : super.findEnumDeserializer(type, config, description);
    }
  }

  private static final class NameSerializer<T> extends JsonSerializer<T> {
    private final Function<T, String> name;

    NameSerializer(Function<T, String> name) {
      this.name = name;
    }

    @Override
    public void serialize(T value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeString(name.apply(value));
    }
  }

  private static final class AttributeTypeDeserializer extends JsonDeserializer<AttributeType> {
    @Override
    public AttributeType deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      if (parser.currentToken() != JsonToken.VALUE_STRING) {
        throw refused(parser, context, "a name in quotes");
      }
      SchemaCost.chargeType(parser.getText());
      return TypeNames.attributeType(parser.getText());
    }
  }

  private static final class ConstantDeserializer<E extends Enum<E>> extends JsonDeserializer<E> {
    private final Class<E> type;
    private final List<String> names;

    ConstantDeserializer(Class<E> type) {
      this.type = type;
      this.names = Stream.of(type.getEnumConstants()).map(TypeNames::ofConstant).toList();
    }

    @Override
    public E deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      if (parser.currentToken() != JsonToken.VALUE_STRING) {
        throw refused(parser, context, "a name in quotes, one of " + names);
      }
      String name = parser.getText();
      if (context.isEnabled(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
          && !names.contains(name)) {
        return UnknownConstants.substitute(type).orElseGet(() -> TypeNames.parse(type, name));
      }
      return TypeNames.parse(type, name);
    }
  }

  private static final class IdSerializer extends JsonSerializer<RecordId> {
    @Override
    public void serialize(RecordId id, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      if (id instanceof RecordId.Int64 number) {
        out.writeNumber(number.value());
      } else {
        out.writeString(id.toString());
      }
    }
  }

  private static final class IdDeserializer extends JsonDeserializer<RecordId> {
    @Override
    public RecordId deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      return switch (parser.currentToken()) {
        case VALUE_STRING -> RecordId.of(parser.getText());
        case VALUE_NUMBER_INT -> {
          if (parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
            throw refused(parser, context, "an id from -2^63 to 2^63 - 1");
          }
          yield RecordId.of(parser.getLongValue());
        }
        default -> throw refused(parser, context, "an id: a whole number or a string");
      };
    }
  }

  private static final class ProjectionSerializer extends JsonSerializer<Projection> {
    @Override
    public void serialize(Projection value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      switch (value.kind()) {
        case ID_ONLY -> out.writeString("id");
        case ATTRIBUTES -> out.writeString("attributes");
        case ALL -> out.writeString("all");
        case NAMED -> {
          String[] names = value.names().toArray(String[]::new);
          out.writeArray(names, 0, names.length);
        }
      }
    }
  }

  private static final class ProjectionDeserializer extends JsonDeserializer<Projection> {
    private static final String EXPECTED =
        "\"id\", \"attributes\", \"all\" or a list of field names";

    @Override
    public Projection deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      if (parser.currentToken() == JsonToken.START_ARRAY) {
        return new Projection(Projection.Kind.NAMED, names(parser, context));
      }
      if (parser.currentToken() != JsonToken.VALUE_STRING) {
        throw refused(parser, context, EXPECTED);
      }
      return switch (parser.getText()) {
        case "id" -> Projection.ID_ONLY;
        case "attributes" -> Projection.ATTRIBUTES;
        case "all" -> Projection.ALL;
        default -> throw refused(parser, context, EXPECTED);
      };
    }

    private static List<String> names(JsonParser parser, DeserializationContext context)
        throws IOException {
      List<String> names = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        if (parser.currentToken() != JsonToken.VALUE_STRING) {
          throw refused(parser, context, EXPECTED);
        }
        names.add(parser.getText());
      }
      return names;
    }
  }
}
