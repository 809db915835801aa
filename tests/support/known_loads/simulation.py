"""Small simulations of consumers and retries. Rates are per second, and times are in seconds."""

OUTAGE = 60
STEP = 0.05
LONGEST_CATCH_UP = 900


def deal_partitions(partitions, hot, consumers, hot_consumer=0):
    """Return each consumer's share of a log's messages. The first consumer has the most partitions."""
    shares = [0.0] * min(consumers, partitions)
    for partition in range(partitions):
        shares[partition % consumers] += (1 - hot) / partitions
    shares[hot_consumer] += hot
    return shares


def deal_messages(hot, consumers):
    """Return each consumer's share of a queue's messages. Only one at a time can work on the hot message group."""
    busiest = max(hot, 1 / consumers)
    return [busiest] + [(1 - busiest) / (consumers - 1) for _ in range(consumers - 1)]


def catch_up_time(arrivals, per_consumer, spare):
    """Return the time to clear the backlog of an outage, or None if it doesn't clear.

    `arrivals` has a rate for each consumer. Their dependencies accept `spare` messages per second in total.
    """
    backlogs = [rate * OUTAGE for rate in arrivals]
    for step in range(1, round(LONGEST_CATCH_UP / STEP)):
        waiting = [backlog + rate * STEP for backlog, rate in zip(backlogs, arrivals, strict=True)]
        accepted_share = min(1, spare * STEP / sum(waiting))
        backlogs = [count - min(count * accepted_share, per_consumer * STEP) for count in waiting]
        if not any(backlogs):
            return step * STEP
    return None


def usage_with_retries(usage, attempts, independent):
    """Return the usage at which a target settles if it rejects its excess load, and callers retry.

    Unless attempts are `independent`, a request that is rejected once uses all its attempts.
    """
    total = usage
    for _ in range(200):
        rejected = max(0, 1 - 1 / total)
        retries = sum(rejected**retry if independent else rejected for retry in range(1, attempts))
        total = usage * (1 + retries)
    return total
