package io.vicinal.tools.bench;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.TableInference;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.rows.Rows;
import io.vicinal.tools.parquet.ParquetSource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Reads the columns that a filter needs from a Parquet file. For one thread.
 *
 * <p>A column {@code id} of integers or strings is the key of the rows; without one the key is the
 * row's number. Columns of types that attributes lack are unknown to filters.
 */
final class ParquetAttributes {
  private final CollectionSchema schema;

  private ParquetAttributes(List<Field> columns) {
    IdType idType = IdType.INT64;
    List<Attribute> attributes = new ArrayList<>();
    for (Field column : columns) {
      AttributeType type = TableInference.type(column);
      if (column.getName().equals(CollectionSchema.ID)) {
        idType = type == ScalarType.STRING ? IdType.STRING : IdType.INT64;
      } else {
        // So that filters may name instants, as they are taken for UTC.
        boolean local = type == LogicalType.TIMESTAMP_NTZ;
        attributes.add(new Attribute(column.getName(), local ? ScalarType.TIMESTAMP : type));
      }
    }
    // Filters are bound to the schema of a collection, and that has a vector field.
    this.schema = new CollectionSchema(idType, List.of(vectorField(attributes)), attributes);
  }

  /**
   * Reads the rows that belong to the base's.
   *
   * @throws VicinalException if the file is no Parquet, has another number of rows than the base,
   *     or the filter does not fit its columns
   */
  static FilteredRows read(Path path, String filter, VectorSet base) {
    Filter parsed = FilterParser.parse(filter);
    try (ParquetSource source = ParquetSource.open(path)) {
      long rows = source.rows();
      if (rows != base.fileRows() && rows != base.rows()) {
        throw Invalid.argument(
            path + " has " + rows + " rows; expected " + base.fileRows() + " as in " + base.path());
      }
      return new ParquetAttributes(
              source.columns().stream().filter(ParquetAttributes::isAttribute).toList())
          .read(source, parsed, base.rows());
    }
  }

  private FilteredRows read(ParquetSource source, Filter parsed, int rows) {
    Set<String> names = FilterFields.of(parsed);
    Filter bound = FilterBinding.bind(parsed, schema);
    source.select(names);
    BufferAllocator allocator = new RootAllocator();
    try (AttributeRowGroups groups = new AttributeRowGroups(schema, arrow(names), allocator)) {
      for (int row = 0; row < rows; row++) {
        Map<String, @Nullable Object> values =
            source.columns().isEmpty() ? new HashMap<>() : source.next();
        if (values == null) {
          throw Invalid.argument("the file ends after " + row + " rows; expected " + rows);
        }
        groups.append(values, row);
      }
      Rows all = groups.finish();
      return new FilteredRows(all, RowFilter.of(bound), allocator);
    } catch (RuntimeException e) {
      allocator.close();
      throw e;
    }
  }

  /** The Arrow columns of these fields. */
  private Schema arrow(Set<String> names) {
    List<Field> fields = new ArrayList<>();
    if (names.contains(CollectionSchema.ID)) {
      fields.add(ArrowSchemas.id(schema));
    }
    schema.attributes().stream()
        .filter(attribute -> names.contains(attribute.name()))
        .forEach(attribute -> fields.add(ArrowSchemas.attribute(attribute)));
    return new Schema(fields);
  }

  private static boolean isAttribute(Field column) {
    try {
      AttributeType unused = TableInference.type(column);
      return true;
    } catch (VicinalException noSuchType) {
      return false;
    }
  }

  private static VectorField vectorField(List<Attribute> attributes) {
    String name = "vector";
    while (isTaken(name, attributes)) {
      name += "_";
    }
    return VectorField.of(name, 1, Metric.EUCLIDEAN);
  }

  private static boolean isTaken(String name, List<Attribute> attributes) {
    return attributes.stream().anyMatch(attribute -> attribute.name().equals(name));
  }
}
