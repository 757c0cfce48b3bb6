package io.vicinal.server.config;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.cluster.raft.LogMember;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the nodes of a cluster are named in a configuration. */
class MemberListTest {
  @Test
  void areReadInTheirOrder() {
    assertThat(ValueType.members().parse().apply("a=127.0.0.1:1, db-2.x=db2.example:65535"))
        .contains(
            List.of(
                new LogMember("a", "127.0.0.1", 1),
                new LogMember("db-2.x", "db2.example", 65_535)));
    assertThat(ValueType.members().parse().apply(" ")).contains(List.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a",
        "a=host",
        "=host:1",
        "a=:1",
        "a=host:0",
        "a=host:65536",
        "a=host:1,",
        "a=host:1:2",
        "a=host:1;b=host:3",
        "a b=host:1"
      })
  void otherTextsAreNoMembers(String text) {
    assertThat(ValueType.members().parse().apply(text)).isEmpty();
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> configuration("cluster.members=" + text),
        "cluster.members is '" + text + "'; expected NAME=HOST:PORT");
  }

  @ParameterizedTest
  @CsvSource({"db-1, b", "db-2, db-2", "db, db", "twice, twice"})
  void aNodeIsFoundByItsNameOrElseByItsHost(String given, String found) {
    NodeConfiguration node =
        configuration(
            "cluster.node=" + given,
            "cluster.members=a=db-10.x:1,b=db-1.x:1,c=db-2.x:1,db-2=twice:1,e=twice:2",
            "cluster.authorities=ca.pem",
            "tls.certificate=node.pem",
            "tls.key=key.pem");

    assertThat(node.cluster().node()).isEqualTo(found);
  }

  @Test
  void namesAreWords() {
    assertThat(ValueType.word().parse().apply("db-2.x_Y")).contains("db-2.x_Y");
    assertThat(ValueType.word().parse().apply("")).contains("");
    assertThat(ValueType.word().parse().apply("a b")).isEmpty();
    assertThat(ValueType.word().parse().apply("a".repeat(65))).isEmpty();
  }

  @Test
  void onOtherMachinesNeedCertificates() {
    String members = "cluster.members=a=127.0.0.1:1,b=192.0.2.1:1";
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> configuration(members),
        "cluster.members has '192.0.2.1' on another machine",
        "expected cluster.authorities and tls.certificate besides");
    assertRefused(
        ErrorCode.INVALID_CONFIGURATION,
        () -> configuration(members, "cluster.authorities=ca.pem"),
        "cluster.authorities is set without tls.certificate");
    assertThat(
            configuration(
                    members,
                    "cluster.authorities=ca.pem",
                    "tls.certificate=b.pem",
                    "tls.key=b-key.pem")
                .cluster()
                .members())
        .hasSize(2);
  }

  private static NodeConfiguration configuration(String... settings) {
    return NodeConfiguration.of(
        Settings.of(
            Arrays.stream(settings)
                .map(each -> each.split("=", 2))
                .map(parts -> new Setting(parts[0], parts[1], "test"))
                .toList()));
  }
}
