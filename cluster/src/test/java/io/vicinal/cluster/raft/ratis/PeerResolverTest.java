package io.vicinal.cluster.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class PeerResolverTest {
  @Test
  void beginsWithTheAddressesThatItsChannelKnowsAndThenLooksUp() {
    List<EquivalentAddressGroup> former = address("127.0.0.2");
    AtomicReference<List<EquivalentAddressGroup>> known = new AtomicReference<>(former);
    List<Object> reports = new CopyOnWriteArrayList<>();

    new PeerResolver(URI.create("vicinal-peer://127.0.0.1:8742"), known)
        .start(
            new NameResolver.Listener2() {
              @Override
              public void onResult(NameResolver.ResolutionResult result) {
                reports.add(result.getAddressesOrError().getValue());
              }

              @Override
              public void onError(Status status) {
                reports.add(status);
              }
            });

    assertThat(reports).startsWith(former);
    await().until(() -> reports.size() == 2);
    assertThat(reports).containsExactly(former, address("127.0.0.1"));
    assertThat(known).hasValue(address("127.0.0.1"));
  }

  private static List<EquivalentAddressGroup> address(String host) {
    return List.of(new EquivalentAddressGroup(new InetSocketAddress(host, 8742)));
  }
}
