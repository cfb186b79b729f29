-- Returns the state that DEBUG DIGEST omits: hash field expiration times and stream consumer groups.
-- The script also removes the field TTLs, because they affect the digest differently in Redis and Valkey.
local lines, keys = {}, redis.call('keys', '*')
local function note(...) lines[#lines + 1] = table.concat({...}, ' ') end
local function find(pairs, name)
    for i = 1, #pairs, 2 do if pairs[i] == name then return pairs[i + 1] end end
end

for _, key in ipairs(keys) do
    local kind = redis.call('type', key).ok
    for _, field in ipairs(kind == 'hash' and redis.call('hkeys', key) or {}) do
        local time = redis.pcall('hpexpiretime', key, 'fields', 1, field)[1] or -1
        if time > 0 then
            note(key, field, 'ends', time)
            redis.call('hpersist', key, 'fields', 1, field)
        end
    end

    if kind == 'stream' then
        note(key, redis.call('xlen', key), find(redis.call('xinfo', 'stream', key), 'last-generated-id'))
        for _, group in ipairs(redis.call('xinfo', 'groups', key)) do
            local name = find(group, 'name')
            note(key, name, find(group, 'last-delivered-id'))
            for _, entry in ipairs(redis.call('xpending', key, name, '-', '+', 1000)) do note(key, name, entry[1], entry[2], entry[4]) end
        end
    end
end

return lines
