package io.quorate.server;

import io.quorate.proto.PlacementSettings;
import io.quorate.proto.RestoreConsent;
import io.quorate.proto.RestorePlan;
import io.quorate.proto.ServerMembership;
import io.quorate.store.placement.MessageFile;

/** The files with one message in a server's own directory. */
final class ServerFiles {
  static final MessageFile<ServerMembership> MEMBERSHIP =
      new MessageFile<>("membership", ServerMembership.parser());
  static final MessageFile<RestoreConsent> CONSENT =
      new MessageFile<>("restore-consent", RestoreConsent.parser());
  static final MessageFile<RestoreConsent> NAMED_RESTORE =
      new MessageFile<>("restore-name", RestoreConsent.parser());
  static final MessageFile<RestorePlan> PLAN =
      new MessageFile<>("restore-plan", RestorePlan.parser());

  static final MessageFile<PlacementSettings> SETTINGS =
      new MessageFile<>("pd-settings", PlacementSettings.parser());

  private ServerFiles() {}
}
