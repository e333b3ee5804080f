/**
 * Watches over any number of regions: streams to stores, merge of their events, and delivery to the
 * user.
 */
@NullMarked
package io.quorate.client.watch;

import org.jspecify.annotations.NullMarked;
