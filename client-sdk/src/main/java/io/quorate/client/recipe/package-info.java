/**
 * Coordination recipes based on leases, transactions and watches: locks, elections, queues and
 * caches. Each stores its keys under one prefix. Each ownership has a revision that can fence later
 * writes.
 */
@Api
@NullMarked
package io.quorate.client.recipe;

import io.quorate.api.Api;
import org.jspecify.annotations.NullMarked;
