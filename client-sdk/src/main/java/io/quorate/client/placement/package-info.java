/**
 * Client of the placement driver, for the SDK and for stores. It finds the leader of the PD group
 * and requests regions, ids and revisions from it.
 */
@NullMarked
package io.quorate.client.placement;

import org.jspecify.annotations.NullMarked;
