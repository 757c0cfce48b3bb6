package io.vicinal.spark.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.spark.table.definition.Dimensions;
import io.vicinal.spark.table.definition.TableDefinition;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.Test;

/** When a load reads its directory once more to check it. */
final class DirectoryLoadTest {
  @Test
  void checksOnlyWhatTheCollectionCouldRefuse() {
    CollectionSchema lenient = schema(true, true, true);
    for (CollectionSchema strict :
        List.of(schema(false, true, true), schema(true, false, true), schema(true, true, false))) {
      assertThat(DirectoryLoad.isStricter(strict, lenient)).isTrue();
      assertThat(DirectoryLoad.isStricter(lenient, strict)).isFalse();
      assertThat(DirectoryLoad.isStricter(strict, strict)).isFalse();
    }
  }

  private static CollectionSchema schema(boolean nullVectors, boolean nullLists, boolean nullTags) {
    StructType columns =
        new StructType()
            .add("id", DataTypes.LongType)
            .add("v", DataTypes.createArrayType(DataTypes.FloatType))
            .add("tags", DataTypes.createArrayType(DataTypes.StringType, nullTags), nullLists);
    Map<String, String> properties =
        Map.of("vector.v.dimension", "2", "vector.v.nullable", String.valueOf(nullVectors));
    return TableDefinition.toSpec("tagged", columns, properties, Dimensions.NONE).schema();
  }
}
