package io.quorate.cli.datamove;

import io.quorate.cli.option.Passwords;
import io.quorate.cli.server.EtcdTlsOptions;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.client.transport.Endpoint;
import io.quorate.datamove.etcd.EtcdClient;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** User and TLS options of commands that use an etcd cluster. Filled in by picocli. */
final class EtcdOptions {
  @Option(
      names = "--etcd-user",
      paramLabel = "NAME[:PASSWORD]",
      defaultValue = "",
      description =
          "User of etcd, if authentication is enabled there. Without a password, QUORATE_ETCD_PASSWORD is used, else the command prompts for it.")
  private String user = "";

  @Mixin
  private EtcdTlsOptions tls = new EtcdTlsOptions();

  boolean hasCertificate() {
    return tls.hasCertificate();
  }

  /** Opens a client for the members of a cluster. */
  EtcdClient open(String members) {
    Optional<EtcdClient.Login> login = user.isEmpty()
        ? Optional.empty()
        : Optional.of(new EtcdClient.Login(
            Passwords.name(user), Passwords.of(user, Passwords.Source.ETCD_USER)));
    return new EtcdClient(new EtcdChannel(Endpoint.parseList(members), tls.transport()), login);
  }
}
