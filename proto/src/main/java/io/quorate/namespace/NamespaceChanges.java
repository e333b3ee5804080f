package io.quorate.namespace;

import io.quorate.api.Internal;
import io.quorate.model.Protocol;
import io.quorate.proto.ChangeNamespaceRequestOrBuilder;
import io.quorate.proto.NamespaceSettings;

/**
 * What clients and PD must agree on about changes of namespaces. Pure.
 *
 * @hidden
 */
@Internal
public final class NamespaceChanges {
  private NamespaceChanges() {}

  /** Returns the feature level that a change needs. An older PD would ignore its new fields. */
  public static int featureLevel(ChangeNamespaceRequestOrBuilder change) {
    NamespaceSettings settings = change.hasCreate() ? change.getCreate() : change.getSet();
    return change.hasRoot()
            || change.hasRename()
            || change.hasIdentify()
            || settings.hasStorageQuotaBytes()
            || settings.hasAuthQuotaBytes()
            || settings.hasSuspended()
        ? Protocol.NAMESPACE_ISOLATION
        : Protocol.NAMESPACES;
  }

  /** Returns the message for a cluster whose level is too low for a change. */
  public static String needs(ChangeNamespaceRequestOrBuilder change, long level) {
    return "this change of a namespace needs feature level " + featureLevel(change)
        + ", the cluster has " + level + ": upgrade all stores and placement drivers";
  }
}
