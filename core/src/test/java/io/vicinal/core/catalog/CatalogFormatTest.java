package io.vicinal.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ElementType;
import io.vicinal.api.FederationMember;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Metric;
import io.vicinal.api.Precision;
import io.vicinal.api.Quantization;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SparseField;
import io.vicinal.api.Storage;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.KeyLimits;
import io.vicinal.core.access.Role;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FormatPage;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.ChecksummedJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Compares {@code docs/format/catalog.md} and the golden file with the code. */
class CatalogFormatTest {
  private static final FormatPage PAGE = FormatPage.read("catalog.md");
  private static final UUID OWNER = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
  private static final CollectionSpec SPEC =
      new CollectionSpec(
          "films",
          new CollectionSchema(
              IdType.INT64,
              List.of(new VectorField("text", 384, Metric.COSINE, HnswParameters.of(16, 200, 64))),
              List.of(
                  new Attribute("year", ScalarType.INT32),
                  new Attribute("genres", new ListType(ScalarType.STRING)))),
          1);

  /** With every field of version 2. */
  private static final CollectionSpec LATER =
      new CollectionSpec(
          "films",
          new CollectionSchema(
              IdType.INT64,
              List.of(
                  VectorField.of("text", 384, Metric.COSINE)
                      .with(new Quantization(Quantization.Scheme.SQ4, 4))
                      .with(Storage.MAPPED)
                      .withRecallTarget(0.97)),
              List.of(new SparseField("words")),
              List.of(new Attribute("year", ScalarType.INT32))),
          1);

  private static final CollectionSpec NEWEST =
      new CollectionSpec("films", LATER.schema().withVersionField("year"), 1);

  private static final AttachmentEntry ATTACHMENT = new AttachmentEntry(OWNER, "lake", "s3://a/b");
  private static final FederationEntry FEDERATION =
      new FederationEntry(
          OWNER, SPEC, List.of(new FederationMember("east", "films", Duration.ofSeconds(2))));

  private static final ApiKey KEY =
      new ApiKey(
          "loader",
          Role.WRITE,
          List.of("films", "books-*"),
          "0f".repeat(32),
          Instant.parse("2026-12-07T08:00:00Z"));

  private static final List<ShardNodes> REPLICAS = List.of(ShardNodes.of(List.of("b", "c")));

  private static final List<ShardNodes> MOVING =
      List.of(new ShardNodes(List.of("b", "c"), List.of("d"), List.of("c")));

  private static final List<ClusterNode> NODES =
      List.of(
          new ClusterNode("a", "db1", 8742, false), new ClusterNode("d", "10.0.0.4", 8742, true));

  private static final Splits SPLITS =
      new Splits(
          List.of(new ShardLayout(new UUID(1, 2), 1)),
          77,
          Optional.of(new ShardLayout(new UUID(3, 4), 4)));
  private static final LogPosition POSITION = new LogPosition(2, 9);

  private final FaultyDirectory directory = FaultyDirectory.create();

  @Test
  void pageHasTheFieldsOfACatalog() {
    Catalog catalog = Catalog.open(directory);
    CollectionSchema schema = NEWEST.schema();
    CollectionSpec spec =
        NEWEST.withSchema(
            schema.withLayout(schema.layout().withProperties(Map.of("team", "search"))));
    catalog.add(
        catalog
            .prepare(POSITION, OWNER, spec, Optional.of("a"), MOVING)
            .with(SPLITS)
            .with(evolved(spec)));
    catalog.setAliases(Map.of("movies", "films"), POSITION);
    catalog.setApiKeys(List.of(KEY), POSITION);
    catalog.setNodes(NODES, catalog.entries(), POSITION);
    catalog.setExternals(List.of(FEDERATION, ATTACHMENT), POSITION);
    catalog.raiseStoreGeneration(POSITION);
    JsonNode json = ChecksummedJson.read(directory, "catalog.json");
    assertThat(PAGE.rowsUnder("field"))
        .extracting(row -> row.get(0).replace("`", ""))
        .containsExactlyElementsOf(json::fieldNames);
    JsonNode collection = json.path("collections").path(0);
    assertThat(PAGE.rowsUnder("element"))
        .extracting(row -> row.get(0).replace("`", ""))
        .containsExactlyElementsOf(collection::fieldNames);
  }

  private static SchemaHistory evolved(CollectionSpec spec) {
    SchemaHistory first = SchemaHistory.of(spec.schema());
    SchemaVersion renamed =
        first
            .current()
            .after(
                List.of(
                    new SchemaChange.Rename("year", "made"),
                    new SchemaChange.Add(new Attribute("year", ScalarType.STRING))));
    return first.with(renamed);
  }

  /** A reader of version 13 would read every segment by the names of the last schema. */
  @Test
  void writesAndReadsVersion14AsItWasReleased() {
    Catalog catalog = Catalog.open(directory);
    CatalogEntry altered = catalog.prepare(OWNER, SPEC).with(evolved(SPEC));
    catalog.add(altered, POSITION);

    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v14/catalog.json"));
    assertThat(Catalog.open(directory).entries()).containsExactly(altered);
  }

  /** A reader of version 13, or of definitions of version 4, would pass over the key. */
  @Test
  void aPrecisionNeedsVersion14() {
    VectorField field = VectorField.of("v", 2, Metric.DOT).with(Precision.FLOAT16);
    CollectionSpec half =
        CollectionSpec.of("half", new CollectionSchema(IdType.INT64, List.of(field), List.of()));

    writtenCatalog(half);

    assertThat(new String(directory.bytes("catalog.json"), StandardCharsets.UTF_8))
        .contains("\"formatVersion\" : 14", "\"precision\" : \"FLOAT16\"");
    assertThat(Catalog.open(directory).entries())
        .extracting(CatalogEntry::spec)
        .containsExactly(half);
    assertThat(SpecJson.version(half)).isEqualTo(5);
  }

  @Test
  void pageShowsACatalogAsItIsWritten() {
    writtenCatalog(SPEC);
    String text = new String(directory.bytes("catalog.json"), StandardCharsets.UTF_8);
    assertThat(String.join("\n", PAGE.block("json")) + "\n").isEqualTo(text);
  }

  @Test
  void writesAndReadsVersion1AsItWasReleased() {
    assertIsWrittenAndRead(SPEC, "catalog/v1/catalog.json");
  }

  /** A reader of version 1 took such a catalog, and lost the fields with its next write. */
  @Test
  void writesAndReadsVersion2AsItWasReleased() {
    assertIsWrittenAndRead(LATER, "catalog/v2/catalog.json");
  }

  @Test
  void writesAndReadsVersion3AsItWasReleased() {
    assertIsWrittenAndRead(NEWEST, "catalog/v3/catalog.json");
  }

  @Test
  void writesAndReadsAliasesAsTheyWereReleased() {
    Catalog catalog = Catalog.open(directory);
    catalog.add(catalog.prepare(OWNER, SPEC));
    catalog.setAliases(Map.of("movies", "films"), POSITION);

    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v10/catalog.json"));
    assertThat(Catalog.open(directory).aliases()).isEqualTo(Map.of("movies", "films"));
  }

  /** A reader of version 3 would let everybody in. */
  @Test
  void writesAndReadsTheGenerationOfAStoreInVersion15() {
    Catalog catalog = Catalog.open(directory);
    catalog.raiseStoreGeneration(new LogPosition(2, 8));
    catalog.raiseStoreGeneration(new LogPosition(2, 9));
    catalog.setAliases(Map.of(), new LogPosition(2, 10));

    assertThat(directory.bytes(Catalog.FILE))
        .isEqualTo(GoldenFile.read("catalog/v15/catalog.json"));
    assertThat(Catalog.open(directory).storeGeneration()).isEqualTo(2);
  }

  @Test
  void writesAndReadsVersion4AsItWasReleased() {
    Catalog catalog = Catalog.open(directory);
    catalog.add(catalog.prepare(OWNER, SPEC));
    catalog.setApiKeys(List.of(KEY), POSITION);
    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v4/catalog.json"));
    Catalog read = Catalog.open(directory);
    assertThat(read.apiKeys()).containsExactly(KEY);
    assertThat(read.entries()).hasSize(1);
    assertThat(read.position()).isEqualTo(POSITION);
    read.setApiKeys(List.of(), POSITION);
    assertThat(version()).isEqualTo(1);
  }

  /** A reader of version 4 would take the other nodes' replicas for empty collections. */
  @Test
  void writesAndReadsVersion5AsItWasReleased() {
    Catalog catalog = Catalog.open(directory);
    CatalogEntry restored = catalog.prepare(POSITION, OWNER, SPEC, Optional.of("a"), List.of());
    assertThat(restored.id()).isEqualTo(POSITION.sequenceNumber());
    catalog.add(restored, POSITION);
    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v5/catalog.json"));
    assertThat(Catalog.open(directory).entries()).containsExactly(restored);
  }

  /** A reader of version 5 would have empty shards that others have the records of. */
  @Test
  void writesAndReadsVersion6AsItWasReleased() {
    Catalog catalog = Catalog.open(directory);
    CatalogEntry spread = catalog.prepare(POSITION, OWNER, SPEC, Optional.empty(), REPLICAS);
    catalog.add(spread, POSITION);
    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v6/catalog.json"));
    assertThat(Catalog.open(directory).entries()).containsExactly(spread);
  }

  /** A reader of version 6 would lose the log of the nodes that join. */
  @Test
  void writesAndReadsVersion7AsItWasReleased() {
    Catalog catalog = Catalog.open(directory);
    CatalogEntry spread = catalog.prepare(POSITION, OWNER, SPEC, Optional.empty(), REPLICAS);
    catalog.add(spread, POSITION);
    CatalogEntry moving = spread.with(0, MOVING.get(0));
    catalog.setNodes(NODES, List.of(moving), POSITION);
    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v7/catalog.json"));
    Catalog read = Catalog.open(directory);
    assertThat(read.entries()).containsExactly(moving);
    assertThat(read.nodes()).isEqualTo(NODES);
  }

  /** A reader of version 7 would delete the files of a pending split, and forget the zones. */
  @Test
  void writesAndReadsVersion8AsItWasReleased() {
    Catalog catalog = Catalog.open(directory);
    CatalogEntry split =
        catalog.prepare(OWNER, new CollectionSpec("films", SPEC.schema(), 2)).with(SPLITS);
    List<ClusterNode> nodes = List.of(NODES.get(0).inZone("west"));
    catalog.setNodes(nodes, List.of(split), POSITION);

    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v8/catalog.json"));
    Catalog read = Catalog.open(directory);
    assertThat(read.entries()).containsExactly(split);
    assertThat(read.nodes()).isEqualTo(nodes);
  }

  /** An older reader would lose the federations with its next write. */
  @Test
  void writesAndReadsVersion9AsItWasReleased() {
    Catalog.open(directory).setExternals(List.of(FEDERATION), POSITION);
    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v9/catalog.json"));
    assertThat(Catalog.open(directory).externals()).containsExactly(FEDERATION);
  }

  /** An older reader would lose the attachments with its next write. */
  @Test
  void writesAttachmentsInVersion14() {
    Catalog.open(directory).setExternals(List.of(ATTACHMENT), POSITION);
    assertThat(ChecksummedJson.read(directory, "catalog.json").path("formatVersion").asInt())
        .isEqualTo(14);
    assertThat(Catalog.open(directory).externals()).containsExactly(ATTACHMENT);
  }

  /** An older reader would finish the split without the attributes. */
  @Test
  void writesAndReadsVersion11AsItWasReleased() {
    Catalog catalog = Catalog.open(directory);
    Splits adding =
        Splits.NONE
            .withPending(Optional.of(new ShardLayout(new UUID(3, 4), 1)))
            .with(
                new SplitAlteration(
                    List.of(new Attribute("cast", new ListType(ScalarType.STRING))),
                    Optional.empty()));
    CatalogEntry entry = catalog.prepare(OWNER, SPEC).with(adding);
    catalog.add(entry, POSITION);

    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v11/catalog.json"));
    assertThat(Catalog.open(directory).entries()).containsExactly(entry);
  }

  /** An older reader would take the table for one with the key id and without constraints. */
  @Test
  void writesAndReadsVersion12AsItWasReleased() {
    CollectionSchema table =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("Net Price", TypeText.parse("decimal(9,2)"), false),
                VectorField.of("v", 2, Metric.DOT).with(ElementType.FLOAT64).asNullable(),
                new Attribute("chunk", LogicalType.INT16),
                new Attribute("doc", ScalarType.STRING)),
            List.of("doc", "chunk"));
    CollectionSpec spec = CollectionSpec.of("chunks", table);
    CollectionSchema described =
        table.withLayout(
            table
                .layout()
                .withComments(Map.of("v", "of the text"))
                .withProperties(Map.of("team", "search")));
    Splits altering =
        Splits.NONE
            .withPending(Optional.of(new ShardLayout(new UUID(3, 4), 1)))
            .with(SplitAlteration.between(spec, described));
    Catalog catalog = Catalog.open(directory);
    CatalogEntry entry = catalog.prepare(OWNER, spec).with(altering);
    catalog.add(entry, POSITION);

    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v12/catalog.json"));
    assertThat(Catalog.open(directory).entries()).containsExactly(entry);
  }

  /** An older reader would take an expiring key for a permanent one. */
  @Test
  void writesAndReadsVersion13AsItWasReleased() {
    Instant now = KEY.createdAt();
    ApiKey key =
        KEY.with(KeyLimits.NONE.expiringIn(Duration.ofDays(90), now).withRate(100))
            .rotated("1e".repeat(32), Duration.ofHours(1), now);
    Catalog.open(directory).setApiKeys(List.of(key), POSITION);

    assertThat(directory.bytes("catalog.json"))
        .isEqualTo(GoldenFile.read("catalog/v13/catalog.json"));
    assertThat(Catalog.open(directory).apiKeys()).containsExactly(key);
  }

  @Test
  void isOfVersion1AgainWithoutTheCollectionThatNeedsAnother() {
    Catalog catalog = Catalog.open(directory);
    catalog.add(catalog.prepare(OWNER, SPEC));
    CatalogEntry later = catalog.prepare(OWNER, LATER);
    catalog.add(later);
    assertThat(version()).isEqualTo(2);
    catalog.remove(later);
    assertThat(version()).isEqualTo(1);
  }

  private void assertIsWrittenAndRead(CollectionSpec spec, String golden) {
    writtenCatalog(spec);
    assertThat(directory.bytes("catalog.json")).isEqualTo(GoldenFile.read(golden));
    Catalog read = Catalog.open(directory);
    assertThat(read.entries()).containsExactly(new CatalogEntry(1, OWNER, spec));
    assertThat(read.position()).isEqualTo(POSITION);
  }

  private int version() {
    return ChecksummedJson.read(directory, "catalog.json").path("formatVersion").asInt();
  }

  private JsonNode writtenCatalog(CollectionSpec spec) {
    Catalog catalog = Catalog.open(directory);
    catalog.add(catalog.prepare(OWNER, spec), POSITION);
    return ChecksummedJson.read(directory, "catalog.json");
  }
}
