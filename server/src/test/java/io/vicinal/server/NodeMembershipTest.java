package io.vicinal.server;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.cluster.membership.Membership;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeMembershipTest {
  private static final String MEMBERS = "cluster.members=a=127.0.0.1:1,b=127.0.0.1:3";

  private final Path data;

  NodeMembershipTest(@TempDir Path data) {
    this.data = data;
  }

  @Test
  void aNodeWithoutMembersIsAlone() {
    try (NodeMembership link = open()) {
      assertThat(link.membership()).isEqualTo(Membership.ALONE);
    }
  }

  @Test
  void knowsWhichMemberTheNodeIs() {
    try (NodeMembership link = open(MEMBERS, "cluster.node=b", "cluster.name=c")) {
      assertThat(link.membership().cluster()).isEqualTo("c");
      assertThat(link.membership().node()).isEqualTo("b");
      assertThat(link.membership().members()).hasSize(2);
    }
  }

  @Test
  void refusesANodeThatIsNoneOfTheMembers() {
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> open(MEMBERS, "cluster.node=c"),
        "node 'c' is none of the members [a, b]");
  }

  @Test
  void listensAtItsBindAddressAndIsCalledAtItsOwn() {
    try (NodeMembership link =
        open("cluster.members=a=127.0.0.9:1", "cluster.node=a", "cluster.host=127.0.0.1")) {
      assertThat(link.membership().listener().address()).isEqualTo("127.0.0.1:1");
      assertThat(link.membership().self().address()).isEqualTo("127.0.0.9:1");
    }
  }

  @Test
  void refusesToListenEverywhereWithoutMutualTls() {
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> open(MEMBERS, "cluster.node=a", "cluster.host=0.0.0.0"),
        "cluster.host has '0.0.0.0', which other machines may reach; expected cluster.authorities");
  }

  private NodeMembership open(String... settings) {
    return NodeMembership.open(TestNode.configuration(data, settings), () -> {});
  }
}
