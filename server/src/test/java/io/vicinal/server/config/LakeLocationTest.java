package io.vicinal.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LakeLocationTest {
  @ParameterizedTest
  @CsvSource({
    "s3://lake, s3://lake",
    "s3a://lake/a/day=1.x/, s3://lake/a/day=1.x",
    "file:///mnt/lake/, file:/mnt/lake",
    "file:/, file:/",
    "gs://lake_1/my books/, gs://lake_1/my books",
    "abfs://data@lake.dfs.core.windows.net/a, abfss://data@lake.dfs.core.windows.net/a",
    "wasbs://data@lake.blob.core.chinacloudapi.cn, abfss://data@lake.dfs.core.chinacloudapi.cn",
    "s3a://lake/my books/c++/100%/, s3://lake/my books/c++/100%",
    "s3://lake/day=1%2F2 10%3A00/a%20b, s3://lake/day=1%2F2 10%3A00/a%20b",
    "file:///mnt/Bücher/本𠮷/a@b (#1)/..a, file:/mnt/Bücher/本𠮷/a@b (#1)/..a"
  })
  void hasOneSpelling(String given, String spelled) {
    assertThat(LakeLocation.parse(given).orElseThrow()).hasToString(spelled);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/mnt/lake",
        "file:lake",
        "file://host/lake",
        "hdfs://a/b",
        "s3://",
        "s3:///a",
        "s3://a:1/b",
        "s3://k@a/b",
        "s3://a/b?c",
        "gs://k@a/b",
        "gs://a/b/..",
        "abfss://data/a",
        "abfss://data:key@lake.dfs.core.windows.net/a",
        "abfss://data@lake.dfs.core.windows.net/a?sig=x",
        "s3://a/b/..",
        "s3://a/./b",
        "s3://a//b",
        "s3://a/b//",
        "s3://a//",
        "s3://a/%2e%2e/b",
        "s3://a/b/.%2E",
        "s3://a/b/%252e%252e",
        "s3://a/b/..%2fc",
        "s3://a/b/c%2F..%2F..",
        "s3://a/b/..%5Cc",
        "s3://a b/c",
        "s3://id:se/cret@a/b",
        "file:/a\0b",
        "file:/a\uD800",
        "s3://a/b\\..\\c",
        "s3://a/b\n"
      })
  void refusesWhatCouldMeanAnotherPlace(String text) {
    assertThat(LakeLocation.parse(text)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "s3://a/b, s3://a/b, true",
    "s3://a, s3://a/b/c, true",
    "s3://a/b, s3://a/bc, false",
    "s3://a/b, s3://a, false",
    "s3://a/b c, s3://a/b c/d, true",
    "s3://a/b, s3://a/b c, false",
    "s3://a/b, s3://a/b%2fc, false",
    "s3://a/b c, s3://a/b%20c, false",
    "s3://a/b c, s3://a/b+c, false",
    "s3://a, s3://ab, false",
    "file:/, s3://a/b, false"
  })
  void comparesWholeParts(String outer, String inner, boolean contains) {
    assertThat(
            LakeLocation.parse(outer)
                .orElseThrow()
                .contains(LakeLocation.parse(inner).orElseThrow()))
        .isEqualTo(contains);
  }
}
