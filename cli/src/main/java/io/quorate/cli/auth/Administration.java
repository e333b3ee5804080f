package io.quorate.cli.auth;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AdministerResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends requests about users and roles to PD and prints the results, for {@code user} and
 * {@code role}. Blocks the command's thread.
 */
final class Administration {
  private Administration() {}

  static AdministerResponse administer(
      ClientOptions cluster, Consumer<AdministerRequest.Builder> call) {
    AdministerRequest.Builder request = AdministerRequest.newBuilder();
    call.accept(request);
    boolean reads = request.hasStatus()
        || request.hasUserGet()
        || request.hasUserList()
        || request.hasRoleGet()
        || request.hasRoleList();
    return cluster.withPlacement(pd -> {
      CompletableFuture<AdministerResponse> response = pd.auth().administer(request.build());
      return reads ? response.join() : PlacementChange.await(response);
    });
  }

  /** Prints what was changed for the user or role. */
  static int done(Output output, String kind, String name, String what) {
    output.print(Map.of(kind, name), out -> out.println(kind + " " + name + " " + what));
    return ExitCode.OK;
  }

  /** Prints the names in the response. */
  static int names(
      ClientOptions cluster,
      Output output,
      String kinds,
      Consumer<AdministerRequest.Builder> call) {
    AdministerResponse response = administer(cluster, call);
    output.print(
        Map.of(kinds, response.getNamesList()),
        out -> response.getNamesList().forEach(out::println));
    return ExitCode.OK;
  }
}
