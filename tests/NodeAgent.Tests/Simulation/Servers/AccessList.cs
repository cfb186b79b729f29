using NodeAgent.Core.Nodes;

namespace NodeAgent.Tests.Simulation.Servers;

/// <summary>Models a server's ACL users: their passwords, and the commands that are named in their rules.</summary>
internal sealed class AccessList
{
    private readonly Dictionary<string, User> _users = [];

    public void Set(string name, IEnumerable<string> rules)
    {
        var user = _users[name] = _users.GetValueOrDefault(name) ?? new();
        foreach (var rule in rules)
        {
            user.Apply(rule);
        }
    }

    public bool Delete(string name) => _users.Remove(name);

    public bool Accepts(string name, string password) => _users.TryGetValue(name, out var user) && user.Accepts(password);

    public bool Allows(string name, string command) => _users.TryGetValue(name, out var user) && user.Allows(command);

    private sealed class User
    {
        private readonly HashSet<string> _hashes = [];
        private readonly Dictionary<string, bool> _commands = new(StringComparer.OrdinalIgnoreCase);
        private bool _isOn;
        private bool _needsNoPassword;
        private bool _allowsAll;

        public bool Accepts(string password) => _isOn && (_needsNoPassword || _hashes.Contains(Credentials.Hash(password)));

        public bool Allows(string command) => _commands.GetValueOrDefault(command, _allowsAll);

        public void Apply(string rule)
        {
            switch (rule)
            {
                case "reset":
                    Array.ForEach(["off", "resetpass", "-@all"], Apply);
                    break;
                case "on" or "off":
                    _isOn = rule == "on";
                    break;
                case "nopass" or "resetpass":
                    _needsNoPassword = rule == "nopass";
                    _hashes.Clear();
                    break;
                case "+@all" or "allcommands" or "-@all" or "nocommands":
                    _allowsAll = rule is "+@all" or "allcommands";
                    _commands.Clear();
                    break;
                case ['+' or '-', ..]:
                    _commands[rule[1..]] = rule[0] == '+';
                    break;
                case ['>' or '#', ..]:
                    _needsNoPassword = false;
                    _hashes.Add(rule[0] == '#' ? rule[1..] : Credentials.Hash(rule[1..]));
                    break;
                case ['<' or '!', ..]:
                    _hashes.Remove(rule[0] == '!' ? rule[1..] : Credentials.Hash(rule[1..]));
                    break;
            }
        }
    }
}
