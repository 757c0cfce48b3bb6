package io.vicinal.flink.search;

import io.vicinal.flink.cdc.VicinalDataSinkFactory;
import io.vicinal.flink.table.VicinalCatalogFactory;
import io.vicinal.flink.table.VicinalTableFactory;
import io.vicinal.testkit.Release;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.table.factories.Factory;
import org.junit.jupiter.api.Test;

/** Tables, catalogs, searches and CDC pipelines keep the options of earlier releases. */
final class OfferedOptionsTest {
  @Test
  void keepsOptions() throws IOException {
    List<String> keys = new ArrayList<>();
    keys.addAll(keys("table", new VicinalTableFactory()));
    keys.addAll(keys("catalog", new VicinalCatalogFactory()));
    SearchConfig.OPTIONS.forEach(option -> keys.add("search " + option.key()));
    TextKeys.ALL.forEach(key -> keys.add("search " + key));
    VicinalDataSinkFactory pipelines = new VicinalDataSinkFactory();
    Stream.concat(pipelines.requiredOptions().stream(), pipelines.optionalOptions().stream())
        .forEach(option -> keys.add("pipeline " + option.key()));

    Release.assertStillOffered("flink-options", keys);
  }

  private static List<String> keys(String of, Factory factory) {
    return Stream.concat(factory.requiredOptions().stream(), factory.optionalOptions().stream())
        .map(option -> of + " " + option.key())
        .toList();
  }
}
