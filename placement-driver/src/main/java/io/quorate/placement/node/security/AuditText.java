package io.quorate.placement.node.security;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.quorate.auth.Principal;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.AuthPlacementGrpc;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.HistoryServiceGrpc;
import io.quorate.proto.MemberAdminGrpc;
import io.quorate.proto.NamespaceAdminGrpc;
import io.quorate.proto.PlacementAdminGrpc;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RebuildRequest;
import io.quorate.proto.RecoveryAdminGrpc;
import io.quorate.proto.ServerAdminGrpc;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** What the audit log says of a request to PD, if the request changes something. Pure. */
final class AuditText {
  private static final int LENGTH_MAX = 1_000;
  private static final Pattern SECRET = Pattern.compile(".*(password|hash|token|secret).*");
  private static final Set<String> HEADERS = Set.of("envelope", "nonce", "as_user");

  private static final Set<String> CHANGES = Set.of(
      PlacementAdminGrpc.getSplitRegionsMethod().getFullMethodName(),
      PlacementAdminGrpc.getMergeRegionsMethod().getFullMethodName(),
      PlacementAdminGrpc.getTransferLeaderMethod().getFullMethodName(),
      PlacementAdminGrpc.getMovePeerMethod().getFullMethodName(),
      PlacementAdminGrpc.getChangeStoreMethod().getFullMethodName(),
      PlacementAdminGrpc.getCancelOperatorMethod().getFullMethodName(),
      PlacementAdminGrpc.getPauseSchedulerMethod().getFullMethodName(),
      PlacementAdminGrpc.getResumeSchedulerMethod().getFullMethodName(),
      HistoryServiceGrpc.getCompactMethod().getFullMethodName(),
      HistoryServiceGrpc.getHoldBarrierMethod().getFullMethodName(),
      HistoryServiceGrpc.getReleaseBarrierMethod().getFullMethodName(),
      HistoryServiceGrpc.getRaiseRevisionMethod().getFullMethodName(),
      HistoryServiceGrpc.getChangeCopyMethod().getFullMethodName(),
      MemberAdminGrpc.getChangeMemberMethod().getFullMethodName(),
      ServerAdminGrpc.getChangeServerMethod().getFullMethodName(),
      NamespaceAdminGrpc.getChangeNamespaceMethod().getFullMethodName(),
      RecoveryAdminGrpc.getGiveUpStoresMethod().getFullMethodName(),
      RecoveryAdminGrpc.getRebuildPlacementMethod().getFullMethodName(),
      AuthPlacementGrpc.getAdministerMethod().getFullMethodName());

  private static final Set<AdministerRequest.CallCase> READS = Set.of(
      AdministerRequest.CallCase.USER_GET,
      AdministerRequest.CallCase.USER_LIST,
      AdministerRequest.CallCase.ROLE_GET,
      AdministerRequest.CallCase.ROLE_LIST,
      AdministerRequest.CallCase.STATUS,
      AdministerRequest.CallCase.CALL_NOT_SET);

  private AuditText() {}

  /** Whether calls of the method may change something. */
  static boolean mayChange(String method) {
    return CHANGES.contains(method);
  }

  /**
   * One line for a request and its response.
   *
   * @return empty for a request that only reads, and for one that another member must answer
   */
  static Optional<String> of(
      String method, Principal principal, String from, Message request, Message response) {
    String result = result(response);
    if (!isChange(principal, request) || result.equals(PlacementError.Code.NOT_LEADER.name())) {
      return Optional.empty();
    }
    return Optional.of("user=" + user(principal, request) + " from=" + from + " operation="
        + method.substring(method.indexOf('/') + 1) + " result=" + result + " request={"
        + text(request) + "}");
  }

  private static boolean isChange(Principal principal, Message request) {
    if (request instanceof AdministerRequest administer) {
      return !READS.contains(administer.getCallCase());
    } else if (request instanceof ChangeServerRequest change) {
      // Servers register and refresh their own records. A user cannot hide a change that way.
      return principal.kind() == Principal.Kind.USER
          || !(change.getRepeated()
              || change.hasRegister()
              || change.hasRefresh()
              || change.hasOffer());
    }
    return !(request instanceof RebuildRequest rebuild) || rebuild.getFinish();
  }

  private static String user(Principal principal, Message request) {
    // A process of the cluster vouches for the user of etcd's API.
    FieldDescriptor asUser = request.getDescriptorForType().findFieldByName("as_user");
    if (principal.isSystem() && asUser != null && request.hasField(asUser)) {
      return (String) request.getField(asUser);
    }
    return principal.kind() == Principal.Kind.USER
        ? principal.name()
        : "(" + principal.kind().name().toLowerCase(Locale.ROOT) + ")";
  }

  private static String result(Message response) {
    for (Map.Entry<FieldDescriptor, Object> field : response.getAllFields().entrySet()) {
      if (field.getValue() instanceof PlacementError error
          && error.getCode() != PlacementError.Code.OK) {
        return error.getCode().name();
      }
      if (field.getKey().getName().equals("refusal")) {
        return "REFUSED";
      }
    }
    return PlacementError.Code.OK.name();
  }

  private static String text(Message request) {
    Message.Builder shown = request.toBuilder();
    hide(shown);
    String text = TextFormat.printer().shortDebugString(shown.build());
    return text.length() <= LENGTH_MAX ? text : text.substring(0, LENGTH_MAX) + "…";
  }

  /** Removes what heads every request, and passwords. */
  private static void hide(Message.Builder message) {
    for (FieldDescriptor field : List.copyOf(message.getAllFields().keySet())) {
      if (HEADERS.contains(field.getName()) || SECRET.matcher(field.getName()).matches()) {
        message.clearField(field);
      } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isRepeated()) {
        hide(message.getFieldBuilder(field));
      }
    }
  }
}
