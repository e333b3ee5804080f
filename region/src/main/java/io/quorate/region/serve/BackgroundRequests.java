package io.quorate.region.serve;

import io.quorate.admission.BackgroundBudget.Work;
import io.quorate.model.RequestKind;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.region.command.Refusal;
import io.quorate.region.serve.call.BackgroundSlots;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.RegionRequest;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Admits the requests of imports, restores and backups within the store's background budget. Runs
 * on the region's mailbox.
 */
final class BackgroundRequests {
  /** Size of a page while the requests of clients wait. */
  private static final int SHORT_PAGE_BYTES = 32 << 10;

  private final BackgroundSlots slots;

  BackgroundRequests(BackgroundSlots slots) {
    this.slots = slots;
  }

  static boolean includes(Request request) {
    return RequestKind.of(request).isBackground() || request.getRange().getBackground();
  }

  /**
   * Passes the request on in its turn. While clients are active, has the sender of a write divide
   * it. A scan runs beside them on another thread, and is shortened only if they wait.
   */
  void admit(
      RegionRequest request,
      Consumer<Response> sink,
      BiConsumer<RegionRequest, Consumer<Response>> next) {
    Request message = request.message();
    if (slots.isContended()
        && (message.getImportKeys().getDivisible() || message.getRestore().getDivisible())) {
      Call.reject(
          request,
          sink,
          Refusal.tooLarge("quorate: other clients are active; send the keys in small batches"));
      return;
    }
    RegionRequest shortened =
        message.hasRange() && slots.isQueueing() ? withShortPage(request) : request;
    slots.run(
        message.hasRange() ? Work.SCAN : Work.IMPORT,
        done -> next.accept(shortened, response -> {
          done.run();
          sink.accept(response);
        }));
  }

  private static RegionRequest withShortPage(RegionRequest request) {
    Request.Builder message = request.message().toBuilder();
    long wanted = message.getRange().getPageBytes();
    message
        .getRangeBuilder()
        .setPageBytes(wanted == 0 ? SHORT_PAGE_BYTES : Math.min(wanted, SHORT_PAGE_BYTES));
    return new RegionRequest(
        message.build(),
        request.user(),
        request.authRevision(),
        request.clientId(),
        request.times(),
        request.memory());
  }
}
