package io.vicinal.formats;

import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.testkit.ExactDatabase;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each reader here is a new one, as after a restart, and shares only the collection. */
class KeyEvidenceTest {
  private static final String BY_SKU = "id-field=sku";
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(IdType.STRING, Docs.SCHEMA.vectorFields(), List.of());

  private final VectorCollection collection =
      new ExactDatabase().createCollection(CollectionSpec.of("c", SCHEMA));
  private Optional<ErrorCode> failure = Optional.empty();
  private int calls;

  private <T> T call(Function<VectorCollection, T> step) {
    calls++;
    if (failure.isPresent()) {
      throw new VicinalException(failure.get(), "as planned");
    }
    return step.apply(collection);
  }

  private MessageDecoder reader(String... options) {
    return MessageFormat.of(Docs.options(options)).decoder(SCHEMA, KeyEvidence.in(this::call));
  }

  private static Message row(String key, String sku) {
    return json(key, "{'sku': '" + sku + "', 'v': [1, 2]}");
  }

  private static Mutation delete(String id) {
    return new Mutation.Delete(RecordId.of(id));
  }

  private void store(String id) {
    collection.write(
        List.of(new Mutation.Upsert(VectorRecord.of(RecordId.of(id), "v", DenseVector.of(1, 2)))));
  }

  private static UndecidedTombstone undecided(MessageDecoder decoder, String key) {
    return catchThrowableOfType(UndecidedTombstone.class, () -> decoder.read(json(key, null)));
  }

  @Test
  void keysThatWereIdsDeleteAndCostNoCallEach() {
    collection.write(List.of(reader(BY_SKU).decode(row("a", "a"))));
    MessageDecoder second = reader(BY_SKU);
    assertThat(second.decode(json("a", null))).isEqualTo(delete("a"));
    second.decode(row("a", "a"));
    calls = 0;

    assertThat(List.of(row("b", "b"), json("b", null))).map(second::decode).endsWith(delete("b"));
    assertThat(calls).isZero();
  }

  @Test
  void aTombstoneBeforeAnyRowNeedsANamedKeyOrTheOption() {
    store("a");

    assertThat(undecided(reader(BY_SKU), "a"))
        .hasMessageStartingWith(Docs.PLACE + "a tombstone of 'a'")
        .hasMessageContaining("'tombstones' to be 'delete'");
    assertThat(reader(BY_SKU, "tombstones=delete").decode(json("a", null))).isEqualTo(delete("a"));
    assertThat(reader(BY_SKU).decode(json("{'sku': 'a'}", null))).isEqualTo(delete("a"));
  }

  @Test
  void anEarlyTombstoneOfAFirstLoadLeavesNoDeleteThatARowCouldOvertake() {
    MessageDecoder first = reader(BY_SKU);
    assertThat(first.read(json("7", null))).isEmpty();

    reader(BY_SKU).decode(row("3", "7"));

    assertThat(undecided(first, "7").isDecidedByAnyReader()).isTrue();
    assertRefused(first, json("7", null)).contains("keys are not the ids");
  }

  @Test
  void aRowWithoutAKeyIsNoEvidenceAndMayBeOnItsWayToAnEmptyCollection() {
    MessageDecoder decoder = reader(BY_SKU);
    decoder.decode(json(null, "{'sku': 'a', 'v': [1, 2]}"));

    assertThat(List.of(decoder, reader(BY_SKU)))
        .allSatisfy(each -> assertThat(undecided(each, "a").isDecidedByAnyReader()).isFalse());
  }

  @Test
  void aReaderThatContinuesTheFirstReleaseDeletesByKeyUntilOneStrays() {
    MessageDecoder upgraded = upgradedReader();
    List<UndecidedTombstone> early = List.of(undecided(upgraded, "a"), undecided(upgraded, "b"));
    try (CapturedLog log = new CapturedLog()) {
      early.forEach(UndecidedTombstone::settle);

      assertThat(early).map(UndecidedTombstone::change).containsExactly(delete("a"), delete("b"));
      assertThat(upgraded.decode(json("c", null))).isEqualTo(delete("c"));
      assertThat(log.lines()).singleElement().asString().contains("'tombstones' to be 'delete'");
    }

    upgraded.decode(row("tenant", "d"));
    assertRefused(upgraded, json("d", null)).contains("keys are not the ids");
  }

  @Test
  void onlyAReaderThatContinuesTheFirstReleaseSkipsASecondSearchForARow() {
    store("a");
    undecided(upgradedReader(), "a").settle();

    assertThat(upgradedReader().decode(json("a", null))).isEqualTo(delete("a"));
    assertThat(undecided(reader(BY_SKU), "a").isDecided()).isFalse();
  }

  private MessageDecoder upgradedReader() {
    KeyEvidence evidence = KeyEvidence.in(this::call, "docs"::equals);
    return MessageFormat.of(Docs.options(BY_SKU)).decoder(SCHEMA, evidence);
  }

  @Test
  void aRowOfAnyReaderDecidesAnEarlyTombstone() {
    store("a");
    UndecidedTombstone early = undecided(reader(BY_SKU), "a");
    assertThatThrownBy(early::change).isSameAs(early);
    assertThatThrownBy(early::settle).isSameAs(early);

    reader(BY_SKU).decode(row("b", "b"));
    assertThat(early.isDecidedByAnyReader()).isTrue();
    assertThat(early.change()).isEqualTo(delete("a"));

    reader(BY_SKU).decode(row("tenant", "c"));
    assertThat(early.isDecidedByAnyReader()).isTrue();
    assertThatThrownBy(early::change).hasMessageContainingAll(Docs.PLACE, "keys are not the ids");
  }

  @Test
  void aKeyThatCameWithAnotherIdNeverDeletes() {
    reader(BY_SKU).decode(row("b", "a"));

    assertRefused(reader(BY_SKU), json("b", null)).contains("keys are not the ids", "'b'");
    assertRefused(reader(BY_SKU, "tombstones=delete"), json("b", null))
        .doesNotContain("to be 'delete'");
    MessageDecoder reassured = reader(BY_SKU);
    List.of(row("b", "b"), row("c", "c")).forEach(reassured::decode);
    assertRefused(reassured, json("b", null));
    assertRefused(reassured, json("c", null)).contains("'tombstones' to be 'delete'");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 500})
  void otherKeysOfSuchATopicDeleteOnceTheOptionSaysSo(int strays) {
    MessageDecoder first = reader(BY_SKU);
    IntStream.range(0, strays).forEach(i -> first.decode(row("tenant" + i, "a" + i)));
    assertThat(calls).isLessThan(50);

    assertRefused(reader(BY_SKU), json("a0", null)).contains("'tombstones' to be 'delete'");
    assertThat(reader(BY_SKU, "tombstones=delete").decode(json("a0", null)))
        .isEqualTo(delete("a0"));
    Message ofOtherTopic = new Message("other", 0, 0, Docs.utf8("a0"), null);
    assertThatThrownBy(() -> reader(BY_SKU).read(ofOtherTopic))
        .isInstanceOf(UndecidedTombstone.class);
  }

  @Test
  void aDryRunKnowsWhatIsStoredAndStoresNothing() {
    MessageFormat format = MessageFormat.of(Docs.options(BY_SKU));
    MessageDecoder first = format.decoder(SCHEMA, KeyEvidence.readFrom(this::call));
    first.decode(row("70", "1"));
    assertRefused(first, json("70", null));
    assertThat(reader(BY_SKU).read(json("70", null))).isEmpty();

    reader(BY_SKU).decode(row("70", "1"));

    assertRefused(format.decoder(SCHEMA, KeyEvidence.readFrom(this::call)), json("1", null));
  }

  @Test
  void aStrayWithoutANameIsRefusedHoweverManyKeysAgree() {
    MessageDecoder first = reader(BY_SKU);
    IntStream.range(0, 20).forEach(i -> first.decode(row("k" + i, "a" + i)));
    MessageDecoder second = reader(BY_SKU);
    IntStream.range(0, 50).forEach(i -> second.decode(row("b" + i, "b" + i)));

    assertRefused(second, json("k19", null));
  }

  @Test
  void readersThatStartTogetherNameEightStraysInAll() {
    overtakenBeforeItsCommit(0, 20);

    long named =
        IntStream.range(0, 20)
            .mapToObj(i -> json("k" + i, null))
            .map(each -> catchThrowable(() -> reader(BY_SKU, "tombstones=delete").decode(each)))
            .filter(Objects::nonNull)
            .count();
    assertThat(named).isEqualTo(8);
  }

  /** Each reader asks for the name and the count, and then the next one runs. */
  private void overtakenBeforeItsCommit(int reader, int readers) {
    KeyEvidence.Calls overtaken =
        new KeyEvidence.Calls() {
          private int made;

          @Override
          public <T> T call(Function<VectorCollection, T> step) {
            if (++made == 3 && reader + 1 < readers) {
              overtakenBeforeItsCommit(reader + 1, readers);
            }
            return step.apply(collection);
          }
        };
    MessageFormat.of(Docs.options(BY_SKU, "tombstones=delete"))
        .decoder(SCHEMA, KeyEvidence.in(overtaken))
        .decode(row("k" + reader, "a" + reader));
  }

  @Test
  void keysThatWereUnreadableDeleteOnceTheirFormatIsNamed() {
    reader(BY_SKU).decode(row("\0\0\0\7", "7"));
    assertThat(undecided(reader(BY_SKU), "1234").isDecided()).isFalse();

    MessageDecoder advised = reader(BY_SKU, "key-format=int32");
    advised.decode(row("\0\0\0\7", "7"));
    assertThat(advised.decode(json("\0\0\0\7", null))).isEqualTo(delete("7"));
  }

  @Test
  void keysThatAConverterGarbledDeleteOnceAnotherReadsThem() {
    Map<String, Object> row = Map.of("sku", "7", "v", List.of(1, 2));
    MessageDecoder garbled = reader(BY_SKU);
    garbled.change("\0\0\0\7", row);
    assertThatThrownBy(() -> garbled.change("\0\0\0\7", null))
        .hasMessageContaining("a key.converter that reads it");

    MessageDecoder advised = reader(BY_SKU);
    advised.change(7, row);
    assertThat(advised.change(7, null)).isEqualTo(delete("7"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {"a\037b | a\\u001fb", "'Heroes' | \\'Heroes\\'", "Struct{sku=a} | Struct{sku=a}"})
  void aKeyThatIsItsIdAsItStandsDeletesItOnceTheAdviceIsFollowed(String key, String skuInJson) {
    MessageDecoder first = reader(BY_SKU);
    List<Mutation> rows =
        List.of(first.decode(row("Heroes", "Heroes")), first.decode(row(key, skuInJson)));
    assertRefused(first, json(key, null)).contains("'key-format' to be 'string'");
    assertRefused(reader(BY_SKU), json(key, null)).contains("'key-format' to be 'string'");
    assertThat(first.decode(json("Heroes", null))).isEqualTo(delete("Heroes"));

    MessageDecoder advised = reader(BY_SKU, "key-format=string");
    advised.decode(row(key, skuInJson));
    assertThat(advised.decode(json(key, null))).isEqualTo(new Mutation.Delete(rows.get(1).id()));
  }

  @Test
  void aQuotedKeyIsDecodedUnlessTheFirstReleaseStoredSuchAnId() {
    collection.write(List.of(reader(BY_SKU).decode(row("'Heroes'", "Heroes"))));
    assertThat(reader(BY_SKU).decode(json("'Heroes'", null))).isEqualTo(delete("Heroes"));

    store("\"Heroes\"");

    assertRefused(reader(BY_SKU), json("'Heroes'", null)).contains("to be 'string'");
  }

  @Test
  void aReaderThatTakesOverLearnsWhatTheFormerOwnerSaw() {
    KeyEvidence evidence = KeyEvidence.in(this::call);
    MessageDecoder heir = MessageFormat.of(Docs.options(BY_SKU)).decoder(SCHEMA, evidence);
    heir.read(json("c", null));
    reader(BY_SKU).decode(row("b", "a"));

    evidence.refresh();

    assertRefused(heir, json("b", null)).contains("keys are not the ids");
  }

  @Test
  void aFailureOfTheCollectionBlamesNoMessageAndLosesNoEvidence() {
    MessageDecoder decoder = reader(BY_SKU);
    failure = Optional.of(ErrorCode.FORBIDDEN);
    assertThat(codeOf(decoder, json("b", null))).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
    failure = Optional.of(ErrorCode.UNAVAILABLE);
    assertThat(codeOf(decoder, row("b", "a"))).isEqualTo(ErrorCode.UNAVAILABLE);

    failure = Optional.empty();
    decoder.decode(row("b", "a"));

    assertRefused(reader(BY_SKU, "tombstones=delete"), json("b", null));
  }

  private static ErrorCode codeOf(MessageDecoder decoder, Message message) {
    return catchThrowableOfType(VicinalException.class, () -> decoder.decode(message)).code();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'sku': '%s'}", "'%s'", "Struct{sku=%s}"})
  void aSerializedKeyIsDecodedUnlessARecordIsStoredUnderOne(String form) {
    Message tombstone = json(form.replace("%s", "a"), null);
    assertThat(reader().decode(tombstone)).isEqualTo(delete("a"));

    Message literal = json(form.replace("%s", "b"), "{'v': [1, 2]}");
    collection.write(List.of(reader("key-format=string").decode(literal)));

    assertRefused(reader(), tombstone).contains("'key-format' to be 'string'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {"a | 'a'", "'a' | a", "a | {'sku': 'a'}", "{'sku': 'a'} | 'a'", "Struct{sku=a} | a"})
  void twoSpellingsOfAKeyAreOneRecordOnlyByAnOption(String first, String second) {
    String value = "{'v': [1, 2]}";
    collection.write(List.of(reader().decode(json(first, value))));

    assertRefused(reader(), json(second, value)).contains("two keys", "'key-format' to be");
    assertRefused(reader(), json(second, null)).contains("two keys");
    assertThat(reader().decode(json(first, null))).isEqualTo(delete("a"));
    assertThat(reader().decode(new Message("other", 0, 0, Docs.utf8(second), null)))
        .isEqualTo(delete("a"));
    assertThat(List.of(first, second))
        .map(key -> reader("key-format=string").decode(json(key, value)).id())
        .doesNotHaveDuplicates();
  }

  @Test
  void anInvalidMessageDoesNotSetTheSpelling() {
    assertRefused(reader(), json("'a'", "{'v': [1]}"));

    assertThat(reader().decode(json("a", null))).isEqualTo(delete("a"));
  }

  @Test
  void aQuotedKeyBehindMessagesOfUnknownSpellingNeedsTheOption() {
    store("a");

    assertRefused(reader(), json("'a'", null)).contains("earlier keys", "to be 'json'");
    assertThat(codeOf(reader(), json("'a'", null))).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
    assertThat(reader("key-format=json").decode(json("'a'", null))).isEqualTo(delete("a"));
  }

  @Test
  void aKeyOfTwoFieldsMayStillBeMeantAsText() {
    assertRefused(reader(), json("{'doc': 'a', 'part': 1}", null)).contains("to be 'string'");
  }
}
