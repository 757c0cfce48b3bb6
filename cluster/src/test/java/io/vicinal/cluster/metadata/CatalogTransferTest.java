package io.vicinal.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogSnapshot;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.log.LogPosition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class CatalogTransferTest {
  private static final UUID CLUSTER = new UUID(1, 2);
  private static final Set<String> MEMBERS = Set.of("a", "b", "c", "d");

  private final Map<String, Function<PeerRequest, ByteBuffer>> running = new HashMap<>();

  private CatalogTransfer transfer(Encryption encryption) {
    Peers peers =
        (node, request) ->
            running.containsKey(node)
                ? CompletableFuture.completedFuture(PeerRequest.decode(request))
                    .thenApply(running.get(node))
                : Peers.NONE.ask(node, request);
    return new CatalogTransfer(CLUSTER, peers, encryption.open(FaultyDirectory.create()));
  }

  private static CatalogSnapshot at(long entry) {
    Catalog catalog = Catalog.open(FaultyDirectory.create());
    catalog.setApiKeys(List.of(), new LogPosition(1, entry));
    return catalog.snapshot();
  }

  private Function<PeerRequest, ByteBuffer> sender(long entry, Encryption encryption) {
    return request -> transfer(encryption).answer(request, at(entry), MEMBERS);
  }

  private Optional<Long> fetch(Encryption encryption, Set<String> members) {
    return transfer(encryption)
        .fetch(MEMBERS, members)
        .map(each -> each.position().sequenceNumber());
  }

  @Test
  void takesTheNewestThatComesIntact() {
    running.put("a", sender(5, Encryption.NONE));
    running.put("b", sender(6, Encryption.NONE));
    running.put("c", sender(7, Encryption.NONE).andThen(CatalogTransferTest::withOtherTerm));

    assertThat(fetch(Encryption.NONE, MEMBERS)).contains(6L);
  }

  private static ByteBuffer withOtherTerm(ByteBuffer bytes) {
    String text = StandardCharsets.UTF_8.decode(bytes).toString();
    return StandardCharsets.UTF_8.encode(text.replace("\"term\" : 1", "\"term\" : 2"));
  }

  @Test
  void needsTheKeyOfTheSender() {
    running.put("a", sender(5, TestKeys.under(1)));

    assertThat(fetch(Encryption.NONE, MEMBERS)).isEmpty();
    assertThat(fetch(TestKeys.under(2), MEMBERS)).isEmpty();
    assertThat(fetch(TestKeys.under(1), MEMBERS)).contains(5L);
  }

  @Test
  void takesNoNodePastAChangeOfMembersThatItHasMissed() {
    running.put("a", sender(5, Encryption.NONE));

    assertThat(fetch(Encryption.NONE, Set.of("a", "b", "c"))).isEmpty();
  }

  @Test
  void aCopyIsStoredAndNeverTakesACatalogBack() {
    FaultyDirectory directory = FaultyDirectory.create();
    Catalog catalog = Catalog.open(directory);

    catalog.install(at(6));
    catalog.install(at(5));

    assertThat(Catalog.open(directory).position()).isEqualTo(new LogPosition(1, 6));
  }
}
