package io.vicinal.spark.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.core.bulk.SegmentLayout;
import io.vicinal.spark.table.definition.Dimensions;
import io.vicinal.spark.table.definition.TableDefinition;
import io.vicinal.spark.write.SegmentSizes;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DirectoryLayoutTest {
  @ParameterizedTest
  @CsvSource({
    // The option, the index, the directory's layout, the job's megabytes, and the result.
    ", auto, , 255, WHOLE",
    ", auto, , 256, RANGED",
    ", auto, WHOLE, 100000, WHOLE",
    ", auto, RANGED, 0, RANGED",
    "256, auto, WHOLE, 256, RANGED",
    "256, auto, RANGED, 255, WHOLE",
    "256, ivf, WHOLE, 0, RANGED",
    ", ivf, WHOLE, 0, RANGED"
  })
  void sizeDecidesOnlyForTheFirstSegmentsOrWithTheOption(
      @Nullable String option,
      String index,
      @Nullable SegmentLayout present,
      long megabytes,
      SegmentLayout expected) {
    Map<String, String> options =
        option == null ? Map.of() : Map.of("largeDirectoryMegabytes", option);
    CollectionSchema schema =
        TableDefinition.toSpec(
                "styled",
                StructType.fromDDL("id BIGINT, v ARRAY<FLOAT>"),
                Map.of("vector.v.dimension", "2", "vector.v.index", index),
                Dimensions.NONE)
            .schema();

    DirectoryLayout layout =
        DirectoryLayout.of(
            SegmentSizes.of(new CaseInsensitiveStringMap(options)),
            schema,
            () -> Optional.ofNullable(present));

    assertThat(layout.sizes().layout(megabytes << 20)).isEqualTo(expected);
  }
}
