package io.quorate.region.serve.call;

import io.quorate.model.Wire;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.region.command.Command;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Queues commands that the region issues itself, in order with those of clients. Runs on the
 * region's mailbox.
 */
public final class InternalCommands {
  private final RegionContext context;
  private final WriteQueue writes;
  private final Duration timeout;

  public InternalCommands(RegionContext context, WriteQueue writes, Duration timeout) {
    this.context = context;
    this.writes = writes;
    this.timeout = timeout;
  }

  /** Queues the command. The response is delivered on the mailbox. */
  public void submit(Command command, Consumer<Response> onResponse) {
    Request message =
        Request.newBuilder().setEpoch(Wire.epoch(context.descriptor().epoch())).build();
    RegionRequest request = new RegionRequest(message, "", 0, 0);
    writes.add(Call.of(
        request,
        response -> context.post(() -> onResponse.accept(response)),
        context.now() + timeout.toNanos(),
        command,
        context.descriptor().range()));
  }
}
