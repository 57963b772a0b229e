namespace Cairn.TestSupport.Simulation.Tables;

/// <summary>What clients have done to each id, and so what a query may say of it.</summary>
/// <remarks>
/// One client at a time changes an id. Its states count up: 0 is absent, then come its values, and Deleted is last. A query must show
/// a state between the highest that was acknowledged or seen before it began, and the highest that was tried before it ended.
/// </remarks>
internal sealed class RowLedger(World world)
{
    public const int Deleted = int.MaxValue;

    private readonly Dictionary<string, (int Known, int Tried)> _rows = [];
    private readonly List<string[]> _batches = [];

    public void Try(string id, int state) => _rows[id] = (_rows.GetValueOrDefault(id).Known, state);

    public void Know(string id, int state) => _rows[id] = (Math.Max(_rows[id].Known, state), _rows[id].Tried);

    public void TryBatch(string[] ids)
    {
        _batches.Add(ids);
        Array.ForEach(ids, id => Try(id, 1));
    }

    public async Task CheckAsync(SimTableNode node)
    {
        Dictionary<string, int> known = _rows.ToDictionary(row => row.Key, row => row.Value.Known), seen = [];
        foreach ((string id, int value) in await node.ReadAllAsync())
        {
            if (!seen.TryAdd(id, value) || !_rows.ContainsKey(id))
            {
                throw world.Fail($"The row {id} is there twice, or nobody wrote it.");
            }
        }

        foreach ((string id, int tried) in _rows.Select(row => (row.Key, row.Value.Tried)).ToArray())
        {
            int least = known.GetValueOrDefault(id), state = seen.GetValueOrDefault(id, least > 0 ? Deleted : 0);
            if (state < least || state > tried)
            {
                throw world.Fail($"The row {id} is {(seen.ContainsKey(id) ? state : "missing")}, and must be between {least} and {tried}.");
            }

            Know(id, state);
        }

        if (_batches.Find(ids => ids.Where(id => _rows[id].Tried != Deleted).DistinctBy(seen.ContainsKey).Count() > 1) is [var first, ..])
        {
            throw world.Fail($"Only a part of the batch of {first} is there.");
        }
    }
}
